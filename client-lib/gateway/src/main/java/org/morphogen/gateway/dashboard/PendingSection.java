package org.morphogen.gateway.dashboard;

import java.util.List;
import java.util.Optional;
import org.morphogen.gateway.history.PendingTransaction;
import org.morphogen.gateway.history.PendingTransactions;

/** The dashboard's list of pending transactions, with what the user must know of dropped and forgotten ones. */
final class PendingSection {
    static final Html LOCKED = section(
            quiet("They name your accounts, so they are shown only at the dashboard’s secret URL. The gateway prints it"
                    + " at each start."),
            Html.NONE);

    private static final int MAX_ROWS = 100;

    private PendingSection() {}

    /** Renders the list. Without a latest block, the gateway cannot tell which transactions are pending. */
    static Html of(Optional<PendingTransactions> pending, boolean hasLatest, Html failure) {
        List<PendingTransaction> all = pending.map(PendingTransactions::list).orElse(List.of());
        List<String> notices = pending.map(PendingTransactions::notices).orElse(List.of());
        return section(
                Html.of(
                        "{}{}",
                        all.isEmpty()
                                ? quiet(hasLatest ? "None." : "Unknown until there is a latest block.")
                                : list(all),
                        Html.each(notices, notice -> Html.of("<p class=\"box warning\">{}</p>", notice))),
                failure);
    }

    private static Html list(List<PendingTransaction> all) {
        return Html.of(
                "{}<ul class=\"rows\">{}</ul>{}",
                quiet("Forgetting one frees its nonce for your next transaction. It cancels nothing. One that was mined"
                        + " while your wallet was closed stays here until the wallet asks for it."),
                Html.each(all.stream().limit(MAX_ROWS).toList(), PendingSection::row),
                quiet("And " + Figures.number((long) all.size() - MAX_ROWS) + " more.")
                        .onlyIf(all.size() > MAX_ROWS));
    }

    private static Html row(PendingTransaction one) {
        return Html.of(
                """
                <li>
                  <div><b>{}</b><small>Nonce {}, sent {} ago</small></div>
                  <form method="post" data-target="forgetting">
                    <input type="hidden" name="forget" value="{}"><button>Forget</button>
                  </form>
                  <code>From {}<br>To {}<br>Hash {}</code>
                </li>
                """,
                Figures.ether(one.value()),
                one.nonce(),
                Figures.count(one.ageBlocks(), "block"),
                one.hash(),
                one.from(),
                one.to().orElse("a new contract"),
                one.hash());
    }

    private static Html section(Html content, Html failure) {
        return Html.of("""
                <section>
                <h2>Pending transactions</h2>
                <div id="pending" data-live>{}</div>
                <div id="forgetting" role="status">{}</div>
                </section>
                """, content, failure);
    }

    private static Html quiet(String text) {
        return Html.of("<p class=\"quiet\">{}</p>", text);
    }
}
