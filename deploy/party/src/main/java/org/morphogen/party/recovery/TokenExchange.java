package org.morphogen.party.recovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.cluster.otherparty.HostFile;
import org.morphogen.coordinator.cluster.otherparty.OtherHosts;
import org.morphogen.coordinator.upkeep.join.JoinClient;
import org.morphogen.coordinator.upkeep.join.JoinToken;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.member.Roster;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.protocol.v1.PartyHost;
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
    void sendIfDue(Roster roster) {
        Optional<String> own = Optional.of(folder.joinToken())
                .filter(JoinToken::isUsable)
                .map(file -> JoinToken.read("joinToken", file));
        boolean isNew = !own.equals(sent);
        if (System.nanoTime() - dueNanos >= 0 || isNew) {
            sent = own;
            failures = isNew ? 0 : failures;
            dueNanos = System.nanoTime() + send(OwnHosts.removed(roster)).toNanos();
        }
    }

    /** Sends this party's token, and returns when to do so again. */
    private Duration send(List<PartyHost> removed) {
        // Only a coordinator follows which machines are members there, so only its machine has this file.
        HostFile known = HostFile.in(folder.snapshots());
        if (tokens().isEmpty() || known.read().isEmpty()) {
            return RETRIES.first();
        }
        OtherHosts hosts = OtherHosts.of(options.other().orElseThrow(), known.readOnly());
        // Either token may be the newer one.
        for (Path token : tokens()) {
            try (JoinClient other = new JoinClient(hosts, token)) {
                other.pair(folder.joinToken(), removed);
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
