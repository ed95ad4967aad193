package org.morphogen.party.status;

import com.google.common.html.HtmlEscapers;
import java.time.Instant;
import java.util.Optional;
import org.morphogen.server.web.LivePage;

/**
 * What a party tells everybody at its public port.
 *
 * @param machine the public name of the machine that answers
 * @param party what wallets call the party
 * @param other what they call the other party
 * @param chain empty for a party that follows none
 * @param state a sentence
 */
record FrontPage(
        String machine, String party, Optional<String> other, Optional<String> chain, String state, boolean isReady) {
    private static final String TEMPLATE = LivePage.resource(FrontPage.class, "front.html");

    /** Has no option whose value only the reader knows, so that it can be pasted. */
    String gatewayCommand() {
        return "morphogen gateway " + party + " " + other.orElse("OTHER_PARTY")
                + (chain.isEmpty() ? " --max-age 0" : "");
    }

    String html(Instant now) {
        return TEMPLATE.formatted(
                isReady ? "UP" : "DOWN",
                text(machine),
                text(chain.orElse("none")),
                text(state),
                LivePage.time(now),
                other.isPresent() ? "" : " this, with the other party's name in place of OTHER_PARTY",
                text(gatewayCommand()),
                chain.isEmpty()
                        ? ""
                        : " To send transactions too, add <code>--relay</code> and the URL of any RPC endpoint of this chain.",
                LivePage.SCRIPT);
    }

    private static String text(String any) {
        return HtmlEscapers.htmlEscaper().escape(any);
    }
}
