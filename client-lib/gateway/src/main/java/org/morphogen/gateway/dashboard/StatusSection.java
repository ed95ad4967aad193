package org.morphogen.gateway.dashboard;

import java.net.URI;
import java.util.List;

/** The dashboard's first screen: ready or why not, the RPC URL, the chain, the parties, the wallet and data used. */
final class StatusSection {
    private static final Html RESUME =
            Html.of("<form method=\"post\" data-target=\"state\"><button>Resume now</button></form>");

    private StatusSection() {}

    static Html of(List<String> problems, Overview overview, URI url, WalletCalls calls) {
        return Html.of(
                """
                <div id="state" role="status" data-live>{}</div>
                <label for="url">RPC URL for your wallet</label>
                <p class="quiet">On mainnet, MetaMask and Rabby <a href="#observers">still send your addresses to their makers</a>.</p>
                <div class="field">
                  <input id="url" readonly value="{}"><button id="copy" type="button" aria-live="polite">Copy</button>
                </div>
                <dl id="cards" data-live>{}{}{}{}</dl>
                <p id="trust" data-live>{}</p>
                <div id="warnings" data-live>{}</div>
                """,
                state(problems, overview),
                url,
                Html.each(overview.parties(), StatusSection::party),
                overview.chain()
                        .map(StatusSection::chain)
                        .orElse(card("Chain", "Unknown", "Until both parties answer")),
                wallet(calls),
                data(overview),
                String.join(" ", overview.trust()),
                Html.each(overview.warnings(), warning -> Html.of("<p class=\"box warning\">{}</p>", warning)));
    }

    private static Html state(List<String> problems, Overview overview) {
        int warnings = overview.warnings().size();
        if (problems.isEmpty()) {
            return Html.of(
                    "<div class=\"box good\"><strong>Ready.</strong><p>{} {}</p>{}</div>",
                    overview.isResting() ? "The next call connects under a new identity." : "Both parties answer.",
                    Html.of("<a href=\"#warnings\">See {}.</a>", Figures.count(warnings, "warning"))
                            .onlyIf(warnings > 0),
                    RESUME.onlyIf(overview.isBackingOff()));
        }
        return Html.of(
                "<div class=\"box bad\"><strong>Not ready.</strong>{}{}</div>",
                Html.each(problems, problem -> Html.of("<p>{}</p>", problem)),
                RESUME.onlyIf(overview.isBackingOff()));
    }

    private static Html party(Overview.Party party) {
        return Html.of(
                "<div class=\"party {}\"><dt>Party {}</dt><dd>{}</dd><dd>{}</dd></div>",
                party.isWell() ? "good" : "bad",
                party.number().map(String::valueOf).orElse(""),
                party.name(),
                party.state());
    }

    private static Html chain(Overview.Chain chain) {
        String block =
                chain.latest().map(number -> "block " + Figures.number(number)).orElse("no block");
        return card("Chain", chain.name(), "Id " + chain.id() + ", " + block);
    }

    private static Html wallet(WalletCalls calls) {
        return calls.count() == 0
                ? card("Wallet", "No call yet", "Give it the RPC URL")
                : card("Wallet", Figures.count(calls.count(), "call"), "Last call " + Figures.ago(calls.sinceLast()));
    }

    private static Html data(Overview overview) {
        return card(
                "Data used with the parties",
                Figures.bytes(overview.sentBytes() + overview.receivedBytes()),
                Figures.bytes(overview.receivedBytes()) + " down, " + Figures.bytes(overview.sentBytes()) + " up");
    }

    private static Html card(String title, String value, String detail) {
        return Html.of("<div><dt>{}</dt><dd>{}</dd><dd>{}</dd></div>", title, value, detail);
    }
}
