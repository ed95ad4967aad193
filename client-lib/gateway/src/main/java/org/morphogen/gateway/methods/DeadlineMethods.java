package org.morphogen.gateway.methods;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.morphogen.gateway.blocks.SharedFetches;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.blocks.WaitingRequests;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcMethods;

/** Fails a request for history that the upstream's rate limit holds up for too long, while its work goes on. Thread-safe. */
public final class DeadlineMethods implements RpcMethods {
    private static final Pattern OF_HISTORY =
            Pattern.compile("eth_(get(Block|Uncle|TransactionBy|TransactionReceipt|Logs|Filter).*|feeHistory)");
    private static final int MAX_LATE_POLLS = 256;

    /** A filter has moved on by what this poll will find, so its next poll must take that. */
    private record LatePoll(String filter, CompletableFuture<JsonNode> work) {}

    private final Upstream upstream;
    private final RpcMethods others;
    private final List<LatePoll> latePolls = new ArrayList<>();

    private DeadlineMethods(Upstream upstream, RpcMethods others) {
        this.upstream = upstream;
        this.others = others;
    }

    public static RpcMethods around(RpcMethods methods, Optional<Upstream> upstream) {
        return upstream.<RpcMethods>map(one -> new DeadlineMethods(one, methods))
                .orElse(methods);
    }

    @Override
    public JsonNode answer(String method, Parameters parameters) throws InterruptedException {
        if (!OF_HISTORY.matcher(method).matches()) {
            return others.answer(method, parameters);
        }
        Optional<String> filter = method.equals("eth_getFilterChanges")
                ? Optional.of(parameters.at(0).asText())
                : Optional.empty();
        Optional<LatePoll> before = filter.flatMap(this::takeLatePoll);
        WaitingRequests.Outcome<JsonNode> outcome = upstream.requests()
                .await(() -> before.map(LatePoll::work)
                        .orElseGet(() -> SharedFetches.begin(() -> others.answer(method, parameters))));
        if (!outcome.isInTime()) {
            filter.ifPresent(id -> keep(new LatePoll(id, outcome.work())));
        }
        return outcome.get();
    }

    private synchronized Optional<LatePoll> takeLatePoll(String filter) {
        Optional<LatePoll> poll =
                latePolls.stream().filter(one -> one.filter().equals(filter)).findFirst();
        poll.ifPresent(latePolls::remove);
        return poll;
    }

    private synchronized void keep(LatePoll poll) {
        latePolls.add(poll);
        if (latePolls.size() > MAX_LATE_POLLS) {
            latePolls.removeFirst();
        }
    }
}
