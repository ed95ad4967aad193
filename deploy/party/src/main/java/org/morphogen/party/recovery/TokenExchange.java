package org.morphogen.party.recovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.morphogen.coordinator.upkeep.join.JoinClient;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.transport.Backoff;
import org.morphogen.transport.PartyName;

/** Gives each party the other's join token, once either has it. */
final class TokenExchange {
    /** The other party may have replaced its folder meanwhile. */
    private static final Backoff RETRIES = new Backoff(Duration.ofSeconds(5), Duration.ofHours(1));

    private final PartyOptions options;
    private final PartyFolder folder;
    private int failures;
    private long dueNanos = System.nanoTime();
    private Optional<String> sent = Optional.empty();

    /** What the other party has answered, and the file whose token it has accepted. */
    record Answer<T>(T value, Path token) {}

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
        try {
            var _ = call(other -> {
                other.pair(folder.joinToken());
                return true;
            });
            failures = 0;
            return RETRIES.longest();
        } catch (MorphogenException _) {
            return RETRIES.after(++failures);
        }
    }

    /** Tries both the token that was handed over and that of the command line, since either may be the newer one. */
    <T> Answer<T> call(Function<JoinClient, T> request) {
        PartyName other = options.other().orElseThrow();
        for (Path token : tokens()) {
            try (JoinClient client = new JoinClient(other, token)) {
                return new Answer<>(request.apply(client), token);
            } catch (MorphogenException e) {
                if (e.reason() == FailureReason.UNAVAILABLE) {
                    throw e.advising("The party resumes automatically once the other one is serving.");
                }
                if (e.reason() != FailureReason.NOT_ALLOWED) {
                    throw e;
                }
            }
        }
        throw FailureReason.NOT_ALLOWED
                .because("It lacks that party's current join token.")
                .advising("Ask its operator for the join-token file, and start this party with --token-file FILE.");
    }

    List<Path> tokens() {
        return Stream.concat(Stream.of(JoinToken.receivedIn(folder.snapshots())), options.tokenFile().stream())
                .filter(JoinToken::isUsable)
                .toList();
    }
}
