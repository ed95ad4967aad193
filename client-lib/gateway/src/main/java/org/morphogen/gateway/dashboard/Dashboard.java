package org.morphogen.gateway.dashboard;

import com.fasterxml.jackson.databind.node.TextNode;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.morphogen.client.lookup.Address;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.rpc.Cancellation;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;

/**
 * The gateway's page. It is rendered here, so it also works without its script. Pending transactions name the user's
 * accounts, so only the owner, who knows the dashboard's secret URL, sees or forgets them. Thread-safe.
 *
 * @param url the RPC URL
 */
public record Dashboard(GatewayStatus status, Supplier<URI> url, WalletCalls calls) {
    /** Lets the page run only its own script and style, call only the gateway, and stand in no frame. */
    public static final String CONTENT_SECURITY_POLICY = Layout.CONTENT_SECURITY_POLICY;

    private interface Action {
        Html run() throws InterruptedException;
    }

    public String page(boolean isOwner) {
        return render(isOwner, Html.NONE, Html.NONE);
    }

    /** Returns the page with the holdings of an address or ENS name that the user has typed, or with why there are none. */
    public String lookUp(String address, boolean isOwner, Cancellation cancellation) throws InterruptedException {
        Html answer = outcome(() -> {
            String text = address.strip();
            Address holder = text.contains(".") ? status.resolve(text, cancellation) : Address.parseStrict(text);
            return HoldingsSection.answer(holder, status.holdings(holder, cancellation));
        });
        return render(isOwner, answer, Html.NONE);
    }

    /** Forgets a pending transaction for the owner, and returns the page with what follows from that. */
    public String forget(String hash) throws InterruptedException {
        Html failure = outcome(() -> {
            Bytes32 parsed = Parameters.hash("hash", TextNode.valueOf(hash));
            Optional<String> notice = status.pending().flatMap(pending -> pending.forget(parsed));
            return failure("That transaction is no longer pending.").onlyIf(notice.isEmpty());
        });
        return render(true, Html.NONE, failure);
    }

    private static Html outcome(Action action) throws InterruptedException {
        try {
            return action.run();
        } catch (RpcError e) {
            return failure(e.text());
        } catch (MorphogenException e) {
            return failure(e.reason() == FailureReason.REQUEST_INVALID ? String.valueOf(e.getMessage()) : e.explain());
        }
    }

    private static Html failure(String why) {
        return Html.of("<p class=\"box bad\">{}</p>", why);
    }

    private String render(boolean isOwner, Html holdings, Html forgetting) {
        List<String> problems = status.problems();
        Overview overview = status.overview();
        boolean hasLatest = overview.chain().flatMap(Overview.Chain::latest).isPresent();
        List<String> details = status.description().stream()
                .filter(line -> !overview.warnings().contains(line))
                .toList();
        return Layout.page(
                problems.isEmpty() ? "Ready" : "Not ready",
                List.of(
                        StatusSection.of(problems, overview, url.get(), calls),
                        isOwner ? PendingSection.of(status.pending(), hasLatest, forgetting) : PendingSection.LOCKED,
                        HoldingsSection.of(holdings),
                        SettingsSection.suspects(overview.suspects()),
                        SettingsSection.of(overview.observers(), details)));
    }
}
