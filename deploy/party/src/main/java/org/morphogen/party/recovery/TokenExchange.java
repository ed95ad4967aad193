package org.morphogen.party.recovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.upkeep.join.JoinClient;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.transport.Backoff;

/** Gives each party the other's join token, once either has it. */
final class TokenExchange {
    /** The other party may have replaced its folder meanwhile. */
    private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(5), Duration.ofHours(1));

    private final PartyOptions options;
    private final PartyFolder folder;
    private int failures;
    private long dueNanos = System.nanoTime();
    private Optional<String> sent = Optional.empty();

    TokenExchange(PartyOptions options, PartyFolder folder) {
        this.options = options;
        this.folder = folder;
    }

    /** Sends this party's token when that is due, or a member's removal has replaced it. */
    void sendIfDue() {
        Optional<String> own = Optional.of(folder.joinToken())
                .filter(JoinToken::isUsable)
                .map(file -> JoinToken.read("joinToken", file));
        if (System.nanoTime() - dueNanos >= 0 || !own.equals(sent)) {
            sent = own;
            dueNanos = System.nanoTime() + send().toNanos();
        }
    }

    /** Sends this party's token, and returns when to do so again. */
    private Duration send() {
        if (tokens().isEmpty()) {
            return RETRIES.first();
        }
        // Either token may be the newer one.
        for (Path token : tokens()) {
            try (JoinClient other = new JoinClient(options.other().orElseThrow(), token)) {
                other.pair(folder.joinToken());
                failures = 0;
                return RETRIES.longest();
            } catch (MorphogenException e) {
                if (e.reason() != FailureReason.NOT_ALLOWED) {
                    break;
                }
            }
        }
        return RETRIES.after(++failures);
    }

    List<Path> tokens() {
        return JoinToken.ofOtherParty(folder.snapshots(), options.tokenFile());
    }
}
