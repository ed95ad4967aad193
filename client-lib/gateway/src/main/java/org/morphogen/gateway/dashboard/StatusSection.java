package org.morphogen.gateway.dashboard;

import java.net.URI;
import java.util.List;

/** The dashboard's first screen: ready or why not, the RPC URL, the chain, the parties, the wallet and data used. */
final class StatusSection {
    private static final Html RESUME =
            Html.of("<form method=\"post\" data-target=\"resuming\"><button id=\"resume\">Resume now</button></form>");
    private static final Html OTHER_SECRET = Html.of("<p class=\"box warning\">This URL’s secret is not valid, since it"
            + " changes with each start. For your wallet’s activity, open the URL that the gateway printed last.</p>");

    private StatusSection() {}

    static Html of(List<String> problems, Overview overview, URI url, WalletCalls calls, Dashboard.Viewer viewer) {
        return Html.of(
                """
                <div id="state" role="status" tabindex="-1" data-live>{}{}</div>
                <div id="resuming" role="status"></div>
                <label for="url">RPC URL for your wallet</label>
                <p class="quiet">On mainnet, MetaMask and Rabby <a href="#observers">still send your addresses to their makers</a>.</p>
                <div class="field">
                  <input id="url" readonly value="{}"><button id="copy" type="button" aria-live="polite">Copy</button>
                </div>
                <dl id="cards" data-live>{}{}{}</dl>
                <p id="trust" data-live>{}</p>
                <div id="warnings" data-live>{}</div>
                """,
                state(problems, overview),
                OTHER_SECRET.onlyIf(viewer == Dashboard.Viewer.FORMER_OWNER),
                url,
                Html.each(overview.parties(), StatusSection::party),
                overview.chain()
                        .map(StatusSection::chain)
                        .orElse(card("Chain", "Unknown", "Until both parties answer")),
                overview.activity()
                        .map(activity -> Html.of("{}{}", wallet(calls), data(activity)))
                        .orElse(card("Wallet and data used", "Hidden", "Shown at the dashboard’s secret URL")),
                String.join(" ", overview.trust()),
                Html.each(overview.warnings(), warning -> Html.of("<p class=\"box warning\">{}</p>", warning)));
    }

    private static Html state(List<String> problems, Overview overview) {
        int warnings = overview.warnings().size();
        Html resume = RESUME.onlyIf(
                overview.activity().filter(Overview.Activity::isBackingOff).isPresent());
        if (problems.isEmpty()) {
            return Html.of(
                    "<div class=\"box good\"><strong>Ready.</strong><p>{} {}</p>{}</div>",
                    readiness(overview),
                    Html.of("<a href=\"#warnings\">See {}.</a>", Figures.count(warnings, "warning"))
                            .onlyIf(warnings > 0),
                    resume);
        }
        return Html.of(
                "<div class=\"box bad\"><strong>Not ready.</strong>{}{}</div>",
                Html.each(problems, problem -> Html.of("<p>{}</p>", problem)),
                resume);
    }

    /** Does not say that the parties answer: one that hangs is noticed only after some seconds. */
    private static String readiness(Overview overview) {
        return overview.activity().filter(Overview.Activity::isResting).isPresent()
                ? "The next call connects under a new identity."
                : "The gateway takes calls.";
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
        String block = chain.latest()
                .map(number -> ", block " + Figures.number(number))
                .orElse("");
        String newest = chain.newest().map(String::valueOf).orElse("");
        return card(
                "Chain",
                chain.name(),
                Html.of(
                        "<data id=\"newest\" value=\"{}\">Id {}{}</data>",
                        newest,
                        chain.id() == 0 ? "not stated" : chain.id(),
                        block));
    }

    private static Html wallet(WalletCalls calls) {
        return calls.count() == 0
                ? card("Wallet", "No call yet", "Give it the RPC URL")
                : card("Wallet", Figures.count(calls.count(), "call"), "Last call " + Figures.ago(calls.sinceLast()));
    }

    private static Html data(Overview.Activity activity) {
        return card(
                "Data used with the parties",
                Figures.bytes(activity.sentBytes() + activity.receivedBytes()),
                Figures.bytes(activity.receivedBytes()) + " down, " + Figures.bytes(activity.sentBytes()) + " up");
    }

    private static Html card(String title, String value, Object detail) {
        return Html.of("<div><dt>{}</dt><dd>{}</dd><dd>{}</dd></div>", title, value, detail);
    }
}
