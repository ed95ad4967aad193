package org.morphogen.party.status;

import com.google.common.collect.EvictingQueue;
import com.google.common.html.HtmlEscapers;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Queue;
import java.util.stream.Stream;
import org.morphogen.party.notify.PartyHealth;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.transport.PartyName;

/** What a party says of itself: everything to its operator, and its chain and state on the public front page. Thread-safe. */
public final class PartyProgress {
    private final PartyOptions options;
    private final PrintWriter out;
    private final Queue<String> warned = EvictingQueue.create(8);
    private volatile PartyHealth health = PartyHealth.down(PartyHealth.Code.STARTING);
    private volatile String name;
    private volatile String chain = "";
    private volatile String state = "Starting.";

    public PartyProgress(PartyOptions options, PrintWriter out) {
        this.options = options;
        this.out = out;
        this.name = options.name().toString();
    }

    /** Tells the operator alone. */
    public void say(String line) {
        out.println(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
        out.flush();
    }

    /** Warns the operator, unless the same warning is among the last few. */
    public synchronized void warnOnce(String warning) {
        if (!warned.contains(warning)) {
            warned.add(warning);
            say("warning: " + warning);
        }
    }

    /** Tells everybody, so the text names no file and no address. */
    public void phase(String text) {
        show(text);
        say(text);
    }

    /** Changes the front page alone. */
    public void show(String text) {
        state = text;
    }

    public synchronized void health(PartyHealth now) {
        if (health.isDown() && !now.isDown()) {
            // The next outage may have the same cause.
            warned.clear();
        }
        health = now;
    }

    public PartyHealth health() {
        return health;
    }

    /** Whether lookups work, which any client can find out. */
    public boolean isReady() {
        return !health.isDown();
    }

    /** Sets what wallets call the party, once it has several machines. */
    public void name(String list) {
        name = list;
    }

    public void chain(String id) {
        chain = id;
    }

    String gatewayCommand() {
        return "morphogen gateway " + name + " "
                + options.other().map(PartyName::toString).orElse("OTHER_PARTY")
                + (chain.isEmpty() ? " --max-age 0" : " --relay URL");
    }

    public String frontPage() {
        return """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>Morphogen party %1$s</title>
            <style>
            body { font: 1rem/1.5 system-ui, sans-serif; max-width: 44rem; margin: 3rem auto; padding: 0 1rem }
            th { text-align: left; padding-right: 2rem }
            pre { background: #f0f2f5; padding: 1rem; overflow-x: auto }
            </style>
            <h1>%1$s</h1>
            <p>This is one of two Morphogen parties. A wallet reads Ethereum from both, and unless they collude, neither
            learns what it reads.
            <table><tr><th>Chain<td>%2$s<tr><th>State<td>%3$s</table>
            <h2>Use it</h2>
            <p>Install <code>morphogen</code> from a release of the Morphogen project, not from either operator, and run:
            <pre>%4$s</pre>
            <p>Then give your wallet the RPC URL that the gateway prints. The relay is any RPC endpoint of this chain;
            transactions are sent through it.
            <p><strong>Verify elsewhere that the two names belong to different operators.</strong> This page cannot prove
            it: whoever runs both can see what you read.
            """.formatted(
                        Stream.of(options.name().toString(), chain.isEmpty() ? "none" : chain, state, gatewayCommand())
                                .map(HtmlEscapers.htmlEscaper()::escape)
                                .toArray());
    }
}
