package org.morphogen.gateway.dashboard;

import org.morphogen.client.lookup.Address;
import org.morphogen.gateway.holdings.Holdings;
import org.morphogen.gateway.holdings.Token;
import org.morphogen.gateway.rpc.Hex;

/** The dashboard's address field, and its answer. */
final class HoldingsSection {
    private HoldingsSection() {}

    /** The form is posted, so that the address stays out of the URL and the browser's history. */
    static Html of(Html answer) {
        return Html.of("""
                <section>
                <h2><label for="address">Look up an address or ENS name</label></h2>
                <p class="quiet">Its ether and listed tokens, without a wallet. Every listed token is read, held or not,
                and the address is not saved.</p>
                <form method="post" class="field" data-target="holdings" data-waiting="Asking both parties…">
                  <input id="address" name="address" placeholder="0x… or name.eth" maxlength="200" required
                    autocomplete="off" autocapitalize="off" spellcheck="false"><button>Look up</button>
                </form>
                <div id="holdings" role="status">{}</div>
                </section>
                """, answer);
    }

    static Html answer(Address holder, Holdings holdings) {
        return Html.of(
                "<p class=\"amount\">{}</p><p class=\"quiet\"><code>{}</code> {}</p><ul class=\"rows\">{}</ul>",
                Figures.ether(holdings.wei()),
                Hex.of(holder),
                summary(holdings),
                Html.each(holdings.balances(), HoldingsSection::row));
    }

    private static String summary(Holdings holdings) {
        long held = holdings.balances().stream()
                .filter(one -> one.units().isPresent())
                .count();
        return holdings.tokenCount() == 0
                ? "has this ether. For tokens, list them with --public-contracts, and remove --no-evm."
                : "holds " + Figures.number(held) + " of " + Figures.count(holdings.tokenCount(), "listed token")
                        + ". Each token chooses its own symbol.";
    }

    private static Html row(Holdings.Balance balance) {
        Token token = balance.token();
        Html amount = balance.units()
                .map(units -> Html.of(
                        "{}{}",
                        Figures.amount(units, token.decimals().orElse(0)),
                        token.decimals().isPresent() ? "" : " (no decimals stated)"))
                .orElse(Html.of("Unknown: its balanceOf fails"));
        return Html.of(
                "<li><bdi>{}</bdi><span>{}</span><code>{}</code></li>",
                token.symbol().orElse("No symbol"),
                amount,
                Hex.of(token.contract()));
    }
}
