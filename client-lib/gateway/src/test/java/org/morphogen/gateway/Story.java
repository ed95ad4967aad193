package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.morphogen.client.lookup.Address;
import org.morphogen.failure.FailureReason;
import org.morphogen.gateway.blocks.BlockMemory;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.contracts.ContractList;
import org.morphogen.gateway.head.ChainId;
import org.morphogen.gateway.head.HeadSettings;
import org.morphogen.gateway.head.LightClientSource;
import org.morphogen.gateway.head.SignedHeads;
import org.morphogen.gateway.head.TrustedExecutionClient;
import org.morphogen.gateway.history.HistoryLimits;
import org.morphogen.gateway.history.LogContract;
import org.morphogen.gateway.methods.Subscriptions;
import org.morphogen.gateway.rpc.Cancellation;
import org.morphogen.gateway.rpc.JsonRpc;
import org.morphogen.gateway.state.CoverStream;
import org.morphogen.gateway.state.Remembered;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;

/**
 * Plays a story to a wallet; the README beside the vectors has the language. Calls run on a thread of their own, and time
 * passes only while they wait for a wave, so nothing depends on how fast that thread is.
 */
final class Story implements AutoCloseable {
    static final Path VECTORS = Path.of("../../proto/src/test/resources/vectors/wallet");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CALLER = "story-caller";

    /** Lists are fetched side by side. */
    private static final Comparator<String> BY_LABEL = Comparator.comparingInt(
                    (String label) -> Integer.parseInt(label.replaceAll("\\D", "")))
            .thenComparing(label -> label);

    /** The answers from which the wallet fills in its transactions. */
    final List<String> transactionFields = new CopyOnWriteArrayList<>();

    /** What another caller has seen. */
    final List<String> seenByOther = new CopyOnWriteArrayList<>();

    private final Path folder;
    private final StoryChain chain;
    private final StoryParties parties;
    private final StoryUpstream storyUpstream;
    private final AtomicLong millis = new AtomicLong();
    /** How far the wall clock has moved without the monotonic one. */
    private final AtomicLong wallOffset = new AtomicLong();

    private final InstantSource clock = () -> StoryChain.GENESIS.plusMillis(millis.get() + wallOffset.get());
    private final StorySending sending = new StorySending();
    private final AtomicInteger relayed = new AtomicInteger();
    private final AtomicInteger sourceAsked = new AtomicInteger();
    private final AtomicInteger callers = new AtomicInteger();
    private final AtomicInteger addresses = new AtomicInteger();
    private final List<String> upstreamAsked = new CopyOnWriteArrayList<>();
    private final ObjectNode settings = JSON.createObjectNode();
    private final Subscriptions subscriptions;
    /** When each caller that sleeps under cover wakes. */
    private final Queue<Long> sleepers = new ConcurrentLinkedQueue<>();

    private final List<Thread> flights = new CopyOnWriteArrayList<>();
    private volatile String filter = "";
    private volatile String earlierFilter = "";
    private volatile String source = "honest";
    private volatile JsonNode relayReply = JSON.createObjectNode().put("result", "0x");
    private volatile JsonNode relayChain = JSON.nullNode();
    private volatile WalletNode wallet;
    private volatile Cancellation client = new Cancellation();
    private volatile long stepBegan;
    private long startedAt;

    Story(JsonNode story, Path folder) {
        this.folder = folder;
        this.chain = new StoryChain(
                expanded(story.path("state")), story.path("fields").asInt(23));
        this.storyUpstream = new StoryUpstream(chain, millis::get);
        this.parties = new StoryParties(chain, clock, this::play);
        parties.serve = story.path("serving").asBoolean();
        for (int i = 0; i < story.path("blocks").asInt(1); i++) {
            chain.mine(JSON.createObjectNode());
            millis.addAndGet(12_000);
        }
        this.wallet = start(story.path("settings"));
        this.subscriptions = new Subscriptions(
                parameters -> wallet.subscribe(parameters), messages -> messages.next(_ -> true), _ -> {});
        pass(0);
    }

    static JsonNode read(Path file) {
        try {
            return JSON.readTree(file.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Plays steps that are written with single quotes. */
    void play(String steps) throws IOException {
        JSON.readTree("[" + steps.replace('\'', '"') + "]").forEach(this::play);
    }

    StoryParties parties() {
        return parties;
    }

    WalletNode wallet() {
        return wallet;
    }

    static Bytes32 word(long number) {
        return Bytes32.parse("%064x".formatted(number));
    }

    private void moveSentToDefault(long chainId) {
        try {
            Files.move(
                    folder.resolve("private/sent-" + chainId),
                    folder.resolve("private/sent-1"),
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private WalletNode start(JsonNode more) {
        more.properties().forEach(setting -> settings.set(setting.getKey(), setting.getValue()));
        Upstream.Node upstream = (method, parameters) -> {
            upstreamAsked.add(method + List.of(parameters));
            return storyUpstream.call(method, parameters);
        };
        WalletNode.Peers peers = new WalletNode.Peers(
                parties,
                settings.has("headers") && settings.path("headers").asBoolean(true)
                        ? List.of(new TrustedExecutionClient(this::askSource))
                        : List.of(),
                Optional.<SignedHeads>of(new StoryHeads(chain, () -> source)).filter(_ -> settings.has("consensus")),
                Optional.of(upstream).filter(_ -> settings.has("upstream")),
                Optional.of(sending.relay(settings, (method, _) -> askRelay(method))),
                Optional.of(new StoryEvm(this::outlastBurst)));
        WalletSettings of = new WalletSettings(
                new ChainId(StoryParties.chainId(settings.path("chainId")), parties),
                folder,
                settings.has("tor") && !settings.has("remember")
                        ? Remembered.UNLINKED
                        : Remembered.of(
                                settings.path("remember").asBoolean(true),
                                settings.path("rememberValues").asBoolean()),
                settings.path("singleCaller").asBoolean(),
                Duration.ofMillis(20),
                new HeadSettings(
                        Duration.ofSeconds(settings.path("refresh").asLong()),
                        Duration.ofSeconds(settings.path("maxAgeSeconds").asLong(120)),
                        Duration.ofMillis(settings.path("upstreamWaitMillis").asLong()),
                        settings.path("trustChangeLists").asBoolean(),
                        settings.optional("coverSeconds").map(seconds -> Duration.ofSeconds(seconds.asLong()))),
                new HistoryLimits(
                        settings.path("searchBlocks").asInt(256),
                        settings.path("historyBlocks").asInt(8192),
                        settings.path("blockMemory").asInt(BlockMemory.DEFAULT_MEBIBYTES),
                        settings.path("nullReceipts").asBoolean(),
                        LogContract.parseAll(settings.path("publicLogs")
                                .valueStream()
                                .map(JsonNode::asText)
                                .toList())),
                new ContractList(expanded(settings.path("publicContracts"))
                        .valueStream()
                        .map(address -> Address.parse(address.asText()))
                        .toList()));
        // As in a new process, the monotonic clock has another origin.
        long origin = millis.get();
        startedAt = origin;
        return new WalletNode(peers, of, WalletNode.Records.open(of), new StoryClock(origin), clock);
    }

    /** Time passes for who sleeps as soon as no call to the upstream is under way. But no caller skips a tick of cover. */
    private final class StoryClock implements MonotonicClock {
        private final long origin;

        StoryClock(long origin) {
            this.origin = origin;
        }

        @Override
        public long nanos() {
            return TimeUnit.MILLISECONDS.toNanos(millis.get() - origin);
        }

        @Override
        public void sleep(Duration time) {
            long due = millis.get() + time.toMillis();
            if (settings.has("coverSeconds") && Thread.currentThread().getName().equals(CALLER)) {
                sleepers.add(due);
                while (millis.get() < due) {
                    LockSupport.parkNanos(50_000);
                }
                sleepers.remove(due);
                return;
            }
            awaitUpstream(Upstream::hasRunningCalls);
            millis.accumulateAndGet(due, Math::max);
        }
    }

    private void awaitUpstream(Predicate<Upstream> isBusy) {
        while (wallet.upstream().filter(isBusy).isPresent()) {
            LockSupport.parkNanos(50_000);
        }
    }

    private JsonNode askRelay(String method) {
        if (!method.equals("eth_chainId")) {
            relayed.incrementAndGet();
            if (relayReply.path("error").asText().equals("away")) {
                throw FailureReason.UNAVAILABLE.because("Away.");
            }
            return relayReply;
        }
        if (relayChain.isNull()) {
            throw FailureReason.UNAVAILABLE.because("It only sends.");
        }
        return JSON.createObjectNode().set("result", relayChain);
    }

    private JsonNode askSource(String method, Object... parameters) {
        sourceAsked.incrementAndGet();
        if (source.equals("away")) {
            throw FailureReason.UNAVAILABLE.because("Away.");
        }
        return chain.answer(source.equals("honest") ? chain.tip() : chain.block(source), method, parameters);
    }

    void play(JsonNode given) {
        if (given.has("call") || given.has("calls")) {
            ask(given);
            return;
        }
        JsonNode step = expanded(given);
        JsonNode value = step.elements().next();
        switch (step.fieldNames().next()) {
            case "mine" ->
                IntStream.range(0, value.isInt() ? value.asInt() : 1).forEach(_ -> {
                    chain.mine(step);
                    pass(step.path("seconds").asLong(12));
                });
            case "parties" -> {
                parties.behaviour = value;
                pass(4);
            }
            case "source" -> {
                source = value.asText();
                pass(4);
            }
            case "sourceAsked" -> assertThat(sourceAsked.getAndSet(0)).isLessThanOrEqualTo(value.asInt());
            case "relay" -> relayReply = JSON.createObjectNode().set("error", value);
            case "relayChain" -> relayChain = value;
            case "relayed" -> assertThat(relayed).hasValue(value.asInt());
            case "sentUnderDefault" -> moveSentToDefault(value.asLong());
            case "chainWarning" ->
                assertThat(wallet.chainId().warning().orElse("none")).startsWith(value.asText());
            case "serving" -> {
                parties.serve = value.asBoolean();
                pass(4);
            }
            case "upstream" -> storyUpstream.behave(value);
            case "upstreamSaw" -> storyUpstream.requireSeen(value);
            case "wait" -> pass(value.asLong());
            case "sleep" -> {
                IntStream.range(0, value.asInt()).forEach(_ -> chain.mine(step));
                (step.path("stopsClock").asBoolean() ? wallOffset : millis).addAndGet(12_000 * value.asLong());
                pass(0);
            }
            case "clock" -> {
                wallOffset.addAndGet(1000 * value.asLong());
                pass(4);
            }
            case "restart" -> {
                wallet.close();
                wallet = start(value);
                pass(0);
            }
            case "leave" -> {
                client.cancel();
                while (wallet.state().hasWaitingCalls()) {
                    LockSupport.parkNanos(50_000);
                }
            }
            case "resume" -> wallet.state().resume();
            case "problem" ->
                assertThat(wallet.state()
                                .problem()
                                .or(wallet.state().stateDiffs()::miss)
                                .or(wallet.state().contracts()::status))
                        .get()
                        .asString()
                        .contains(value.asText());
            case "lagging" ->
                assertThat(wallet.state().lagWarning().orElse("false"))
                        .startsWith(value.isInt() ? "Party " + value : "false");
            case "suspects" ->
                assertThat(wallet.state().suspectContracts())
                        .extracting(warning -> warning.replaceFirst(".*(0x\\w{40}).*", "$1"))
                        .isEqualTo(value.valueStream().map(JsonNode::asText).toList());
            case "stored" -> assertThat(hasStoredReads()).isEqualTo(value.asBoolean());
            default -> sending.play(step, wallet.pending(), folder);
        }
    }

    /** Lets time pass, and does what the gateway's threads would do then. */
    private void pass(long seconds) {
        millis.addAndGet(1000 * seconds);
        try {
            wallet.wakeUp().tick();
            wallet.head().poll();
            wallet.head().checkSources();
            wallet.lightClient().ifPresent(LightClientSource::followFinality);
            followParties();
            Optional<BlockInfo> unheld = wallet.head().unheld();
            if (unheld.isPresent()) {
                wallet.followBlocks(unheld.get());
            }
            wallet.state().watchLag();
            wallet.state().tick();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean hasStoredReads() {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.anyMatch(file -> file.toString().matches(".*(reads-1\\.json|\\.code)"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void ask(JsonNode step) {
        parties.waves.clear();
        parties.times.clear();
        parties.maxInFlight = 0;
        parties.events = step.path("waves");
        upstreamAsked.clear();
        stepBegan = millis.get();
        int seenBefore = seenByOther.size();
        CompletableFuture<Void> calls = startCalls(step);
        wallet.state()
                .cover()
                .ifPresentOrElse(cover -> sendCover(cover, step.path("ticks").asInt(), calls), () -> sendWaves(calls));
        calls.join();
        wallet.history().blocks().store().parties().endOfFetches().join();
        followParties();
        awaitUpstream(upstream -> upstream.requests().hasBackgroundWork());
        seenByOther.subList(seenBefore, seenByOther.size()).sort(Comparator.naturalOrder());
        if (step.has("other")) {
            seenByOther.add(parties.waves.size() + " waves");
        }
        List<Integer> replicas = parties.sent.stream()
                .skip(parties.sent.size() - parties.waves.size())
                .map(wave -> wave.replica() - parties.sent.getFirst().replica())
                .distinct()
                .toList();
        Map.of(
                        "bursts",
                        WaveRuns.of(parties.waves),
                        "lists",
                        parties.lists.stream().sorted(BY_LABEL).toList(),
                        "fetched",
                        parties.fetched,
                        "clear",
                        parties.clear,
                        "gaps",
                        IntStream.range(1, parties.times.size())
                                .mapToObj(i -> (int) (parties.times.get(i) - parties.times.get(i - 1)))
                                .distinct()
                                .toList(),
                        "inFlight",
                        parties.maxInFlight,
                        "replicas",
                        replicas,
                        "upstreamAsked",
                        upstreamAsked.size())
                .forEach((name, seen) -> {
                    if (step.has(name)) {
                        assertThat(JSON.<JsonNode>valueToTree(seen))
                                .as("%s of %s", name, step)
                                .isEqualTo(step.path(name));
                    }
                });
        if (step.has("upstreamNever")) {
            assertThat(upstreamAsked.toString())
                    .doesNotContain(expanded(step.path("upstreamNever")).asText());
        }
        parties.lists.clear();
        parties.fetched.clear();
        parties.clear.clear();
    }

    /** The gateway looks for lists and blocks that are due many times a second. */
    private void followParties() {
        try {
            if (wallet.state().cover().isPresent()) {
                followWithCoverTraffic(wallet.state().cover().get());
                return;
            }
            wallet.followStateDiffs();
            wallet.state().contracts().update();
            wallet.followParties().join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void followWithCoverTraffic(CoverStream cover) throws InterruptedException {
        boolean isFirst = wallet.head().last().isEmpty();
        if (isFirst) {
            millis.addAndGet(cover.step(this::fly).toMillis());
        }
        wallet.followWithCoverTraffic(cover).join();
        if (isFirst) {
            var _ = cover.step(this::fly);
        }
        cover.readPublicContracts();
    }

    /** Lets the given number of ticks pass, in which the calls must be answered. The waves that hang end afterwards. */
    private void sendCover(CoverStream cover, int ticks, CompletableFuture<Void> calls) {
        long end = millis.get() + 1000L * ticks * settings.path("coverSeconds").asInt();
        while (millis.get() < end) {
            awaitCalls(calls);
            long wait = cover.step(this::fly).toMillis();
            awaitCalls(calls);
            pass(0);
            millis.set(Math.min(wakeUps().min().orElse(end), Math.min(end, millis.get() + wait)));
        }
        parties.hanging.release(parties.hanging.getQueueLength());
        flights.forEach(Uninterruptibles::joinUninterruptibly);
        awaitCalls(calls);
        assertThat(calls).as("the calls, after %d ticks", ticks).isDone();
    }

    /** Sends a wave, and waits until it has ended or hangs. */
    private void fly(Runnable wave) {
        int hanging = parties.hanging.getQueueLength();
        Thread thread = Thread.startVirtualThread(wave);
        flights.add(thread);
        while (thread.isAlive() && parties.hanging.getQueueLength() == hanging) {
            LockSupport.parkNanos(50_000);
        }
    }

    private CompletableFuture<Void> startCalls(JsonNode step) {
        List<JsonNode> all = IntStream.range(0, step.path("times").asInt(1))
                .boxed()
                .flatMap(_ ->
                        step.has("calls") ? step.path("calls").valueStream().flatMap(Story::repeated) : Stream.of(step))
                .toList();
        if (!step.has("together")) {
            return startCaller(all);
        }
        CompletableFuture<Void> calls = CompletableFuture.allOf();
        for (JsonNode one : all) {
            calls = CompletableFuture.allOf(calls, startCaller(List.of(one)));
            awaitCalls(calls);
        }
        return calls;
    }

    private static Stream<JsonNode> repeated(JsonNode call) {
        return Collections.nCopies(call.path("times").asInt(1), call).stream();
    }

    private CompletableFuture<Void> startCaller(List<JsonNode> calls) {
        callers.incrementAndGet();
        return CompletableFuture.runAsync(
                        () -> calls.forEach(this::call), Thread.ofVirtual().name(CALLER)::start)
                .whenComplete((_, _) -> callers.decrementAndGet());
    }

    private LongStream wakeUps() {
        return sleepers.stream().mapToLong(Long::longValue).filter(due -> due > millis.get());
    }

    /** Waits until each caller has ended, sleeps, or waits for a wave. */
    private void awaitCalls(CompletableFuture<Void> calls) {
        while (!calls.isDone()
                && Math.max(1, callers.get())
                        > wallet.state().waitingCalls() + wakeUps().count()) {
            LockSupport.parkNanos(50_000);
        }
    }

    /** Runs on a computing call's thread, while the story's own thread waits for that call. */
    private void outlastBurst() {
        while (wallet.state().cover().isEmpty() && wallet.state().isAsking()) {
            sendDueWave().ifPresent(due -> millis.accumulateAndGet(startedAt + due, Math::max));
        }
    }

    /** Sends waves until the calls are answered and the last burst is over. A wave hangs until nothing else can happen. */
    private void sendWaves(CompletableFuture<Void> calls) {
        while (true) {
            awaitCalls(calls);
            boolean wereAnswered = calls.isDone();
            OptionalLong due = sendDueWave();
            if (due.isPresent()) {
                millis.accumulateAndGet(startedAt + due.getAsLong(), Math::max);
            } else if (parties.hanging.hasQueuedThreads()) {
                Thread oldest =
                        flights.stream().filter(Thread::isAlive).findFirst().orElseThrow();
                parties.hanging.release();
                Uninterruptibles.joinUninterruptibly(oldest);
            } else if (wereAnswered) {
                return;
            }
        }
    }

    private OptionalLong sendDueWave() {
        boolean mayHang = parties.events.findValue("hangs") != null;
        return wallet.state().bursts().orElseThrow().sendDueWave(mayHang ? this::fly : Runnable::run);
    }

    private void call(JsonNode step) {
        ArrayNode parameters = (ArrayNode) expanded(step.path("call"));
        String method = parameters.remove(0).asText();
        ObjectNode request =
                JSON.createObjectNode().put("id", 1).put("method", method).set("params", parameters);
        JsonNode reply;
        try {
            client = new Cancellation();
            JsonRpc rpc = new JsonRpc(subscriptions.around(wallet.methods(), new CountDownLatch(1)), client);
            reply = JSON.readTree(rpc.answer(JSON.writeValueAsBytes(request)).orElseThrow());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
        String what = step + " gave " + reply;
        if (step.has("other")) {
            seenByOther.add(parties.waves.size() + " waves, " + (millis.get() - stepBegan) + " ms: " + request + reply);
        }
        if (step.at("/call/0").asText().equals("eth_newFilter")) {
            earlierFilter = filter;
            filter = reply.path("result").asText();
        }
        if (step.has("after")) {
            assertThat(parties.waves).as(what).hasSize(step.path("after").asInt());
        }
        assertThat(parties.waves.size())
                .as(what)
                .isLessThanOrEqualTo(step.path("within").asInt(Integer.MAX_VALUE));
        if (step.has("afterMillis")) {
            assertThat(millis.get() - stepBegan)
                    .as(what)
                    .isEqualTo(step.path("afterMillis").asLong());
        }
        if (step.has("mayFail") && reply.has("error")) {
            assertThat(reply.at("/error/code").asText()).as(what).doesNotStartWith("-326");
            return;
        }
        for (Map.Entry<String, JsonNode> field : step.path("fills").properties()) {
            String member = field.getValue().asText();
            JsonNode value = reply.at(member.isEmpty() ? "/result" : "/result/" + member);
            assertThat(value.isMissingNode() || value.isNull()).as(what).isFalse();
            transactionFields.add(field.getKey() + " " + value);
        }
        JsonNode code = step.at("/error/0");
        assertThat(reply.at("/error/code")).as(what).isEqualTo(code.asInt() == 4900 ? IntNode.valueOf(-32000) : code);
        if (step.has("error")) {
            assertThat(reply.at("/error/message").asText())
                    .as(what)
                    .containsPattern("(?i)" + step.at("/error/1").asText());
        } else if (step.has("result")) {
            assertThat(reply.path("result")).as(what).isEqualTo(expanded(step.path("result")));
        } else if (step.has("has")) {
            assertThat(has(reply.path("result"), expanded(step.path("has"))))
                    .as(what)
                    .isTrue();
        }
    }

    private static boolean has(JsonNode value, JsonNode part) {
        if (part.isArray()) {
            return value.size() == part.size()
                    && IntStream.range(0, part.size()).allMatch(i -> has(value.path(i), part.path(i)));
        }
        return part.isObject()
                ? part.propertyStream().allMatch(member -> has(value.path(member.getKey()), member.getValue()))
                : value.equals(part);
    }

    /** Replaces the short forms. */
    private JsonNode expanded(JsonNode value) {
        if (value.has("tokens")) {
            List<String> all = IntStream.range(0, value.path("tokens").asInt())
                    .mapToObj(i -> "77".repeat(18) + Integer.toHexString(0x1100 + i))
                    .toList();
            ArrayNode list = JSON.createArrayNode();
            all.forEach(one -> list.add("0x" + one));
            value.path("and").forEach(one -> list.add(expanded(one)));
            return value.has("after")
                    ? TextNode.valueOf(value.path("after").asText()
                            + all.stream().map(one -> "0".repeat(24) + one).collect(Collectors.joining()))
                    : list;
        }
        if (value.has("copies")) {
            ArrayNode list = JSON.createArrayNode();
            IntStream.range(0, value.path("copies").asInt()).forEach(_ -> list.add(expanded(value.path("of"))));
            return list;
        }
        if (value.has("zeros")) {
            return TextNode.valueOf(value.at("/between/0").asText()
                    + "00".repeat(value.path("zeros").asInt())
                    + value.at("/between/1").asText());
        }
        if (value.has("range")) {
            return JSON.valueToTree(IntStream.range(0, value.path("range").asInt())
                    .mapToObj(i -> value.has("of") ? expanded(value.path("of").asText() + "/" + i) : Hex.of(i))
                    .toList());
        }
        if (value.isArray()) {
            return JSON.createArrayNode()
                    .addAll(value.valueStream().map(this::expanded).toList());
        }
        if (value.isObject()) {
            ObjectNode object = JSON.createObjectNode();
            value.forEachEntry((name, member) -> object.set(expanded(name), expanded(member)));
            return object;
        }
        return value.isTextual() ? TextNode.valueOf(expanded(value.asText())) : value;
    }

    private String expanded(String text) {
        if (text.matches("@../\\w+")) {
            String account = expanded(text.substring(0, 3));
            return text.endsWith("code") ? "code " + account : account + word(Long.parseLong(text.substring(4)));
        }
        if (text.equals("@next")) {
            return "0x%040x".formatted(addresses.incrementAndGet());
        }
        return switch (text.isEmpty() ? ' ' : text.charAt(0)) {
            case '@' -> "0x" + text.substring(1).repeat(20);
            case '#' -> chain.block(text.substring(1)).header.block().hash().toString();
            case '!' -> text.equals("!earlier") ? earlierFilter : filter;
            case '%' -> word(Long.parseLong(text.substring(1))).toString();
            default -> text;
        };
    }

    @Override
    public void close() {
        subscriptions.close();
        wallet.close();
    }
}
