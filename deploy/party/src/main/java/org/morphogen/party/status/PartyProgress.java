package org.morphogen.party.status;

import com.google.common.collect.EvictingQueue;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Queue;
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

    /** Whether the party has several machines. */
    boolean hasMembers() {
        return name.contains(",");
    }

    String gatewayCommand() {
        return page().gatewayCommand();
    }

    public String frontPage() {
        return page().html(Instant.now());
    }

    private FrontPage page() {
        return new FrontPage(
                options.name().toString(),
                name,
                options.other().map(PartyName::toString),
                chain.isEmpty()
                        ? Optional.of("not known yet")
                                .filter(_ -> !options.executionClients().isEmpty())
                        : Optional.of(chain),
                state,
                isReady());
    }
}
