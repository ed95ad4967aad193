package org.morphogen.coordinator.feed.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.JsonRpcServer;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountUpdate;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.recording.BlockRecorder;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.coordinator.feed.recording.RecordedFile;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.runtime.ethereum.HeaderFields;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;
import org.slf4j.LoggerFactory;

/** Blocks of Amsterdam, from clients that serve their access lists in each of the known ways, wrongly, or not at all. */
class AccessListFeedTest {
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_SINGLE_QUOTES).build();
    private static final BlockInfo BASE = Chains.info('a', 10);
    private static final String READ = Chains.address(1);
    private static final String WRITTEN = Chains.address(2);
    private static final String CLEARED = Chains.address(3);

    /** An account that is only read; a new contract with a slot written twice and one cleared; a cleared delegation. */
    private static final byte[] LIST = Rlp.list(
            Rlp.list(text(READ), Rlp.list(), Rlp.list(text("0x07")), Rlp.list(), Rlp.list(), Rlp.list()),
            Rlp.list(
                    text(WRITTEN),
                    Rlp.list(
                            Rlp.list(text("0x"), Rlp.list(change(1, "0x05"), change(2, "0x0100"))),
                            Rlp.list(text("0x09"), Rlp.list(change(2, "0x")))),
                    Rlp.list(),
                    Rlp.list(change(1, "0x" + "ff".repeat(32))),
                    Rlp.list(change(1, "0x01")),
                    Rlp.list(change(1, "0x33ff"))),
            Rlp.list(
                    text(CLEARED),
                    Rlp.list(),
                    Rlp.list(),
                    Rlp.list(),
                    Rlp.list(change(2, "0x04")),
                    Rlp.list(change(2, "0x"))));

    /** The same with lists left out, fields in any order, and words of any length. */
    private static final String LIST_JSON =
            """
            [{'address':'%s','storageReads':['%s']},
             {'codeChanges':[{'index':'0x1','code':'0x33ff'}],'address':'%s','storageReads':null,
              'storageChanges':[{'key':'0x0','changes':[{'index':'0x1','value':'0x5'},{'value':'%s','index':2}]},
                                {'key':'0x9','changes':[{'index':'0x2','value':'0x0'}]}],
              'balanceChanges':[{'index':'0x1','value':'0x%s'}],'nonceChanges':[{'index':'0x1','value':'0x1'}]},
             {'address':'%s','nonceChanges':[{'index':'0x2','value':'0x4'}],'codeChanges':[{'index':'0x2','code':'0x'}]}]
            """.formatted(READ, Chains.word(7), WRITTEN, Chains.word(256), "ff".repeat(32), CLEARED);

    /** The same with the names that geth gives the fields. */
    private static final String GETH_LIST_JSON = """
            [{'address':'%s','storageChanges':[],'storageReads':['0x7'],'balanceChanges':[],'nonceChanges':[],'codeChanges':[]},
             {'address':'%s','storageChanges':[
                {'slot':'0x0','slotChanges':[{'blockAccessIndex':'0x1','postValue':'0x5'},
                                             {'blockAccessIndex':'0x2','postValue':'0x100'}]},
                {'slot':'0x9','slotChanges':[{'blockAccessIndex':'0x2','postValue':'0x0'}]}],
              'storageReads':[],'balanceChanges':[{'blockAccessIndex':'0x1','postBalance':'0x%s'}],
              'nonceChanges':[{'blockAccessIndex':'0x1','postNonce':'0x1'}],
              'codeChanges':[{'blockAccessIndex':'0x1','newCode':'0x33ff'}]},
             {'address':'%s','storageChanges':[],'storageReads':[],'balanceChanges':[],
              'nonceChanges':[{'blockAccessIndex':'0x2','postNonce':'0x4'}],
              'codeChanges':[{'blockAccessIndex':'0x2','newCode':'0x'}]}]
            """.formatted(READ, WRITTEN, "ff".repeat(32), CLEARED);

    @TempDir
    private Path folder;

    private final Map<String, JsonNode> served = new ConcurrentHashMap<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final ch.qos.logback.classic.Logger logger =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(EthereumBlockReader.class);
    private ObjectNode header;
    private byte[] rawHeader;
    private JsonRpcServer node;
    private JsonRpcFeed feed;

    private static byte[] text(String hex) {
        return Rlp.string(HexFormat.of().parseHex(hex.substring(2)));
    }

    private static byte[] change(int index, String value) {
        return Rlp.list(Rlp.string(new byte[] {(byte) index}), text(value));
    }

    private static JsonNode hex(byte[] bytes) {
        return JSON.getNodeFactory().textNode(Hex.of(bytes));
    }

    @BeforeEach
    void start() throws IOException {
        makeHeader(LIST, List.of());
        served.put("debug_traceBlockByHash", JSON.createArrayNode());
        served.put("eth_getStorageAt", hex(new byte[32]));
        node = new JsonRpcServer(this::answer);
        feed = new JsonRpcFeed(node.url(), FeedLimits.DEFAULT);
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        logger.setLevel(null);
        feed.close();
        node.close();
    }

    /** Makes block 11, with the fields of Amsterdam and these after them. */
    private void makeHeader(byte[] list, List<String> laterFields) {
        header = JSON.createObjectNode();
        HeaderFields.NAMES.forEach(name -> header.put(name, "0x0b"));
        header.put("parentHash", BASE.hash().toString())
                .put("stateRoot", Chains.word(1))
                .put("withdrawalsRoot", AccountLeaf.EMPTY_ROOT.toString())
                .put("blockAccessListHash", Keccak256.of(list).toString());
        rawHeader = Rlp.list(Stream.concat(header.valueStream().map(JsonNode::asText), laterFields.stream())
                .map(AccessListFeedTest::text)
                .toArray(byte[][]::new));
        header.put("hash", Keccak256.of(rawHeader).toString()).putArray("transactions");
    }

    private Optional<JsonNode> answer(String method, JsonNode params) throws IOException {
        if (!method.equals("eth_getBlockByNumber")) {
            return Optional.ofNullable(served.get(method + params)).or(() -> Optional.ofNullable(served.get(method)));
        }
        return Optional.of(
                switch (params.get(0).asText()) {
                    case "0xa" ->
                        JSON.readTree(Chains.branch('a', Chains.info('a', 9), 10)
                                .getFirst()
                                .json());
                    case "0xb" -> header;
                    default -> JSON.nullNode();
                });
    }

    private BlockChanges next() throws InterruptedException {
        return ((FeedStep.Append) feed.next(List.of(BASE), ChangeScope.CHECKED_STATE, Duration.ZERO)).changes();
    }

    private void serveAs(String method) throws IOException {
        String hash = header.get("hash").asText();
        String params = switch (method) {
            case "debug_getRawBlockAccessList" -> "['0xb']";
            case "eth_getBlockAccessList" -> "['" + hash + "']";
            case "debug_dbGet" -> "['0x6a000000000000000b" + hash.substring(2) + "']";
            default -> "['bals',11]";
        };
        served.put(method + JSON.readTree(params), method.startsWith("eth") ? JSON.readTree(LIST_JSON) : hex(LIST));
    }

    @ParameterizedTest
    @ValueSource(strings = {"debug_getRawBlockAccessList", "eth_getBlockAccessList", "debug_dbGet", "debug_dbAncient"})
    void readsTheListAndRemembersTheCall(String method) throws Exception {
        serveAs(method);

        BlockChanges changes = next();

        AccountAddress written = JsonHex.address("", WRITTEN);
        ContractCode code = ContractCode.of(new byte[] {0x33, (byte) 0xff});
        assertThat(changes.updates())
                .containsExactly(
                        new AccountUpdate(
                                written,
                                Optional.of(new BigInteger("ff".repeat(32), 16)),
                                Optional.of(1L),
                                Optional.of(code.hash())),
                        new AccountUpdate(
                                JsonHex.address("", CLEARED),
                                Optional.empty(),
                                Optional.of(4L),
                                Optional.of(AccountLeaf.NO_CODE)));
        assertThat(changes.slots())
                .containsExactly(
                        new SlotChange(written, Bytes32.ZERO, Optional.of(StorageWords.of(256))),
                        new SlotChange(written, StorageWords.of(9), Optional.empty()));
        assertThat(changes.codes()).containsExactly(code);
        assertThat(changes.raw())
                .isEqualTo(new RawBlock(
                        Optional.of(ByteString.copyFrom(rawHeader)), Optional.of(ByteString.copyFrom(LIST))));
        int before = node.calls().size();
        assertThat(next()).isEqualTo(changes);
        assertThat(node.calls().stream().skip(before).distinct()).containsExactly("eth_getBlockByNumber", method);
    }

    @Test
    void readsTheListWithGethsFieldNames() throws Exception {
        served.put("eth_getBlockAccessList", JSON.readTree(GETH_LIST_JSON));

        assertThat(next().raw().accessList()).contains(ByteString.copyFrom(LIST));
        assertThat(log.list).isEmpty();
    }

    @Test
    void anEntryWithoutItsValueIsNamedAndTheBlockIsTraced() throws Exception {
        served.put("eth_getBlockAccessList", JSON.readTree(GETH_LIST_JSON.replace("postNonce", "nonce")));

        assertTraced("answers eth_getBlockAccessList with a malformed block access list", "lacks value or postNonce");
    }

    @Test
    void aListThatDoesNotFitItsHeaderIsNamedOnceAndTheBlockIsTraced() throws Exception {
        served.put("debug_dbGet", hex(Rlp.list()));

        assertTraced("answers debug_dbGet with a block access list that does not match the hash in the block's header");
    }

    @Test
    void aClientWithoutListsIsNamedOnceAndTheBlockIsTraced() throws Exception {
        assertTraced("serves no block access list", "--http.api eth,debug");
    }

    @Test
    void aListOfALaterForkIsNotGuessedAt() throws Exception {
        byte[] later =
                Rlp.list(Rlp.list(text(READ), Rlp.list(), Rlp.list(), Rlp.list(), Rlp.list(), Rlp.list(), Rlp.list()));
        makeHeader(later, List.of());
        served.put("debug_dbGet", hex(later));

        assertTraced("that this release cannot read", "Upgrade Morphogen");
    }

    private void assertTraced(String... warning) throws InterruptedException {
        next();
        BlockChanges changes = next();

        assertThat(changes.raw())
                .isEqualTo(new RawBlock(Optional.of(ByteString.copyFrom(rawHeader)), Optional.empty()));
        assertThat(changes.raw().isAmsterdam()).isTrue();
        assertThat(log.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .contains(warning);
    }

    @Test
    void withoutListsAndTracesBothAreNamed() {
        served.remove("debug_traceBlockByHash");

        assertThatThrownBy(this::next)
                .hasMessageContainingAll("refused the trace of block 11", "serves no block access list");
    }

    @Test
    void aWrongAnswerToOneCallDoesNotHideTheNext() throws Exception {
        served.put("debug_getRawBlockAccessList", JSON.readTree("{'no':'list'}"));
        served.put("eth_getBlockAccessList", JSON.createArrayNode());
        serveAs("debug_dbGet");

        assertThat(next().updates()).hasSize(2);
        assertThat(log.list).isEmpty();
    }

    @Test
    void aRejectedListIsOfferedAgainIfTheBlockCannotBeTraced() throws Exception {
        serveAs("debug_dbGet");
        served.remove("debug_traceBlockByHash");
        BlockChanges first = next();

        feed.reject(first.block());

        assertThat(next()).isEqualTo(first);
        assertThat(node.calls()).contains("debug_traceBlockByHash");
    }

    @Test
    void aHeaderOfALaterForkIsFetchedRaw() throws Exception {
        makeHeader(LIST, List.of("0x1234"));
        serveAs("debug_dbGet");
        served.put("debug_getRawHeader", hex(rawHeader));

        assertThat(next().raw().header()).contains(ByteString.copyFrom(rawHeader));
    }

    @Test
    void archivesAndRecordingsKeepTheList() throws Exception {
        serveAs("debug_dbGet");
        Path file = folder.resolve("blocks.jsonl");

        new BlockRecorder(feed, Duration.ZERO, _ -> {}).record(BASE, 11, file);

        BlockChanges changes = next();
        assertThat(new RecordedFile(file).after(BASE)).contains(changes);
        assertThat(CompressedBlock.parse(CompressedBlock.of(changes).bytes()).changes())
                .isEqualTo(changes);
        assertThat(JSON.readTree(file.toFile()).has("diffs"))
                .as("diffs beside the list")
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"33ff, 30ff, accessList: does not match the hash", "0b0b, 0b0c, header: does not match the block hash"})
    void aRecordingThatWasChangedIsRefused(String from, String to, String why) throws Exception {
        serveAs("debug_dbGet");
        Path file = folder.resolve("blocks.jsonl");
        new BlockRecorder(feed, Duration.ZERO, _ -> {}).record(BASE, 11, file);
        Files.writeString(file, Files.readString(file).replace(from, to));

        assertThatThrownBy(() -> new RecordedFile(file).after(BASE)).hasMessageContainingAll("line 1", why);
    }
}
