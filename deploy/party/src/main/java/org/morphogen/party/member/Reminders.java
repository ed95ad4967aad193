package org.morphogen.party.member;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.Reminder;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.runtime.disk.ChecksummedFile;

/**
 * Brings a machine back whose folder is so old that it trusts none of today's members. Each member seals its roster with its
 * CA's key, and the others keep that. A machine believes its own seal, whoever returns it. Thread-safe.
 */
final class Reminders {

    private final MemberFolder folder;
    private final HashFunction seal;
    private final Map<Integer, Reminder> kept = new ConcurrentHashMap<>();

    /** Has at most the newest reminder that a caller has returned. */
    private final AtomicReference<Optional<Roster>> returned = new AtomicReference<>(Optional.empty());

    Reminders(MemberFolder folder) throws IOException {
        this.folder = folder;
        this.seal = Hashing.hmacSha256(Files.readAllBytes(folder.caKey()));
    }

    ByteString seal(ByteString roster) {
        return ByteString.copyFrom(seal.hashBytes(roster.toByteArray()).asBytes());
    }

    /** Keeps another member's seal of its roster. */
    void keep(Member other, Roster roster, ByteString itsSeal) {
        Reminder next = Reminder.newBuilder()
                .setRoster(roster.record().toByteString())
                .setSeal(itsSeal)
                .build();
        if (!next.equals(kept.put(other.getNumber(), next))) {
            try {
                ChecksummedFile.write(folder.reminder(other), next.toByteArray());
            } catch (IOException _) {
                kept.remove(other.getNumber());
            }
        }
    }

    Optional<Reminder> of(Member other) {
        try {
            Optional<byte[]> stored = ChecksummedFile.read(folder.reminder(other));
            return stored.isPresent() ? Optional.of(Reminder.parseFrom(stored.get())) : Optional.empty();
        } catch (InvalidProtocolBufferException _) {
            return Optional.empty();
        }
    }

    /** Accepts a reminder if this machine has sealed it, and has since forgotten one of its members. */
    void accept(Reminder reminder, Roster own) {
        if (MessageDigest.isEqual(
                seal(reminder.getRoster()).toByteArray(), reminder.getSeal().toByteArray())) {
            try {
                Roster sealed = new Roster(RosterRecord.parseFrom(reminder.getRoster()));
                if (own.hasForgotten(sealed)) {
                    returned.set(Optional.of(sealed));
                }
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("This machine has sealed a malformed roster", e);
            }
        }
    }

    Optional<Roster> take() {
        return Objects.requireNonNull(returned.getAndSet(Optional.empty()));
    }
}
