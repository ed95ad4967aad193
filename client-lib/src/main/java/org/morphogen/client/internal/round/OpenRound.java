package org.morphogen.client.internal.round;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import org.morphogen.client.internal.connection.NodeStreams;
import org.morphogen.client.internal.query.BatchSizes;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.FailureText;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.Round;
import org.morphogen.protocol.v1.RoundPlanMessage;
import org.morphogen.protocol.v1.RoundPublication;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;

/** A round that a client takes part in: seals what it publishes, and opens what it reads. Thread-safe. */
public final class OpenRound {
    /** One key of each message is there to find out damage. */
    private static final int MAX_KEYS = 255;

    private final Round stated;
    private final RoundId id;
    private final RoundPlan plan;
    private final BothParties parties;
    private final byte[] secret;
    private final RoundLookups.Connections connections;
    private final SecureRandom random = new SecureRandom();
    private volatile Optional<Reading> reading = Optional.empty();
    private volatile Optional<RoundLookups.WholeTable> whole = Optional.empty();

    /** What reads the round once it is ready. */
    private record Reading(RoundLookups lookups, List<String> published) {
        @Override
        public String toString() {
            return "Reading";
        }
    }

    /** A key with its value. */
    public record Pair(ByteString key, ByteString value) {
        @Override
        public String toString() {
            return "Pair[hidden]";
        }
    }

    /** Creates the object for a round as a party states it. */
    public OpenRound(
            Round round,
            byte[] secret,
            BothParties parties,
            List<NodeStreams> streams,
            ExecutorService executor,
            Duration deadline) {
        RoundPlanMessage planned = round.getPlan();
        this.stated = round;
        this.id = RoundId.of(round.getId().toByteArray());
        this.plan = new RoundPlan(
                planned.getPublishersList(), planned.getValueBytes(), Duration.ofSeconds(planned.getKeepSeconds()));
        this.parties = parties;
        this.secret = secret.clone();
        this.connections = new RoundLookups.Connections(streams, executor, deadline);
    }

    public RoundId id() {
        return id;
    }

    public RoundPlan plan() {
        return plan;
    }

    private RoundSeal seal() {
        return new RoundSeal(secret, id, plan.rowBytes());
    }

    /** Publishes all pairs of one publisher. */
    public void publish(String publisher, List<Pair> pairs) {
        RoundSeal seal = seal();
        List<byte[]> records = new ArrayList<>();
        for (Pair pair : pairs) {
            if (pair.value().size() > plan.valueBytes()) {
                throw FailureReason.REQUEST_INVALID.because("A value has "
                        + pair.value().size() + " bytes; the round's plan has room for " + plan.valueBytes() + ".");
            }
            records.add(seal.key(pair.key().toByteArray()).record(pair.value().toByteArray()));
        }
        records.add(seal.key(marker(publisher)).record(new byte[0]));
        // The same pairs must give the same bytes, whatever their order.
        records.sort(Arrays::compareUnsigned);
        ByteString.Output all = ByteString.newOutput();
        records.forEach(record -> all.write(record, 0, record.length));
        parties.publish(stated, RoundUpload.of(publisher, all.toByteString()));
    }

    /** Returns a key that each publication has, and that no pair can have. */
    private static byte[] marker(String publisher) {
        return ("\0" + publisher).getBytes(StandardCharsets.UTF_8);
    }

    /** Waits until both parties can answer for the round. */
    public void await(Duration time) {
        if (reading.isPresent()) {
            return;
        }
        BothParties.ReadyRound ready = parties.await(stated, time);
        reading = Optional.of(new Reading(
                new RoundLookups(ready, plan.rowBytes(), connections),
                ready.at0().getPublicationsList().stream()
                        .map(RoundPublication::getPublisher)
                        .toList()));
    }

    /** Goes on without publishers who are missing. */
    public void finish(List<String> without) {
        var ignored = parties.finish(stated, without);
    }

    /** Ends the round. */
    public void delete() {
        parties.delete(stated);
    }

    /** Fetches the whole table, from which all later reads are answered. */
    public void fetchAll() {
        if (whole.isEmpty()) {
            whole = Optional.of(reading().lookups().wholeTable());
        }
    }

    private Reading reading() {
        if (reading.isEmpty()) {
            await(connections.deadline());
        }
        return reading.orElseThrow();
    }

    /**
     * Reads the value of each key; empty where there is none.
     *
     * @throws org.morphogen.failure.MorphogenException PARTY_MISBEHAVES if a party has damaged the answer
     */
    public List<Optional<byte[]>> read(List<byte[]> keys) {
        if (whole.isEmpty() && !keys.isEmpty() && reading().lookups().isTableShorterThan(askedFor(keys.size()))) {
            fetchAll();
        }
        List<Optional<byte[]>> values = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += MAX_KEYS) {
            values.addAll(readSome(keys.subList(from, Math.min(keys.size(), from + MAX_KEYS))));
        }
        return values;
    }

    private Optional<String> anyOf(List<String> publishers) {
        return publishers.isEmpty() ? Optional.empty() : Optional.of(publishers.get(random.nextInt(publishers.size())));
    }

    private List<byte[]> ask(Reading round, List<byte[]> handles) {
        try {
            return round.lookups().rows(handles);
        } catch (MorphogenException e) {
            // The nodes may be at other addresses by now, so the next call looks again.
            reading = Optional.empty();
            throw e;
        }
    }

    /** Returns how many rows are asked for to read the given number of keys. */
    private static int askedFor(int keys) {
        int rest = keys % MAX_KEYS;
        return keys / MAX_KEYS * (MAX_KEYS + 1) + (rest == 0 ? 0 : BatchSizes.sizeFor(rest + 1));
    }

    private List<Optional<byte[]>> readSome(List<byte[]> keys) {
        Reading round = reading();
        RoundSeal seal = seal();
        List<RoundSeal.SealedKey> sealed = new ArrayList<>();
        keys.forEach(key -> sealed.add(seal.key(key)));
        int check = random.nextInt(sealed.size() + 1);
        Optional<String> checked = anyOf(round.published());
        checked.ifPresent(publisher -> sealed.add(check, seal.key(marker(publisher))));
        List<byte[]> handles = sealed.stream().map(RoundSeal.SealedKey::handle).toList();
        List<byte[]> rows =
                whole.map(table -> handles.stream().map(table::row).toList()).orElseGet(() -> ask(round, handles));
        List<Optional<byte[]>> values = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            values.add(sealed.get(i).open(rows.get(i)));
        }
        if (checked.isPresent() && values.remove(check).isEmpty()) {
            throw FailureReason.PARTY_MISBEHAVES.because("What '" + FailureText.printable(checked.get())
                    + "' published cannot be decrypted. Either it used a different secret,"
                    + " or an answer is corrupted.");
        }
        return values;
    }
}
