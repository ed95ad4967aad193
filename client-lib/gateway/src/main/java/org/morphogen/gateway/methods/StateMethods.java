package org.morphogen.gateway.methods;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.UnsignedLong;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.history.Relay;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.rpc.RpcMethods;
import org.morphogen.gateway.state.CallProfile;
import org.morphogen.gateway.state.Leaf;
import org.morphogen.gateway.state.PrivateState;
import org.morphogen.gateway.state.Reading;
import org.morphogen.gateway.state.Value;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;

/** The methods about the state, which only the parties are asked for. All others are passed on. Thread-safe. */
public final class StateMethods implements RpcMethods {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final int MAX_ATTEMPTS = 3;

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Set<FailureReason> MOVED_ON =
            Set.of(FailureReason.EPOCH_REPLACED, FailureReason.EPOCH_OUTSIDE_WINDOW, FailureReason.PARTIES_DISAGREE);

    private final long chainId;
    private final NamedBlocks names;
    private final PrivateState state;
    private final Optional<EvmCalls> calls;
    private final Optional<Relay> relay;
    private final RpcMethods others;

    private interface AtBlock {
        JsonNode answer(BlockInfo block, Reading reading) throws InterruptedException;
    }

    public StateMethods(
            long chainId,
            NamedBlocks names,
            PrivateState state,
            Optional<EvmCalls> calls,
            Optional<Relay> relay,
            RpcMethods others) {
        this.chainId = chainId;
        this.names = names;
        this.state = state;
        this.calls = calls;
        this.relay = relay;
        this.others = others;
    }

    @Override
    public JsonNode answer(String method, Parameters parameters) throws InterruptedException {
        return switch (method) {
            case "eth_chainId" -> JSON.textNode(Hex.of(chainId));
            case "net_version" -> JSON.textNode(Long.toString(chainId));
            case "net_listening" -> JSON.booleanNode(true);
            case "net_peerCount" -> JSON.textNode(Hex.of(2));
            case "web3_clientVersion" -> JSON.textNode("Morphogen");
            case "web3_sha3" -> JSON.textNode(Keccak256.of(parameters.data(0)).toString());
            case "eth_accounts" -> JSON.arrayNode();
            case "eth_syncing" -> syncing();
            case "eth_blockNumber" -> JSON.textNode(Hex.of(names.head().latest().number()));
            case "eth_getBalance" ->
                read(
                        Leaf.account(parameters.address(0)),
                        parameters.block(1),
                        (_, found) -> Hex.of(found.account().balance()));
            case "eth_getTransactionCount" -> nonce(parameters);
            case "eth_getCode" ->
                read(Leaf.code(parameters.address(0)), parameters.block(1), (_, found) -> Hex.of(found.code()));
            case "eth_getStorageAt" ->
                read(
                        Leaf.slot(parameters.address(0), parameters.slot(1)),
                        parameters.block(2),
                        (_, found) -> found.word().toString());
            case "eth_getStorageValues" -> storageValues(parameters);
            case "eth_getProof" -> proof(parameters);
            case "eth_call", "eth_estimateGas", "eth_createAccessList" -> {
                EvmCalls evm = calls.orElseThrow(() -> RpcError.refused(method, "the gateway was started with --no-evm."));
                yield at(
                        CallProfile.ofCall(parameters.values().path(0)),
                        parameters.block(1),
                        (block, reading) -> evm.answer(method, parameters, block, reading));
            }
            default -> others.answer(method, parameters);
        };
    }

    /** Answers at a block. If the parties have left the latest one meanwhile, it begins anew; that depends on the chain alone. */
    private JsonNode at(CallProfile request, BlockName name, AtBlock read) throws InterruptedException {
        try (Reading reading = state.open(request)) {
            for (int attempt = 1; true; attempt++) {
                try {
                    BlockInfo block = names.withState(name);
                    reading.at(block);
                    return read.answer(block, reading);
                } catch (MorphogenException e) {
                    if (!MOVED_ON.contains(e.reason()) || name != BlockName.Tag.LATEST || attempt == MAX_ATTEMPTS) {
                        throw e;
                    }
                    Thread.sleep(PAUSE);
                }
            }
        }
    }

    private JsonNode read(Leaf leaf, BlockName name, BiFunction<BlockInfo, Value, String> text)
            throws InterruptedException {
        return read(List.of(leaf), name, false, (block, found) -> JSON.textNode(text.apply(block, found.getFirst())));
    }

    private JsonNode read(
            List<Leaf> leaves, BlockName name, boolean withProofs, BiFunction<BlockInfo, List<Value>, JsonNode> answer)
            throws InterruptedException {
        return at(CallProfile.of(leaves), name, (block, reading) -> {
            Map<Leaf, Value> found = withProofs ? reading.prove(leaves) : reading.read(leaves, List.of());
            reading.done(leaves);
            return answer.apply(
                    block,
                    leaves.stream()
                            .map(leaf -> Objects.requireNonNull(found.get(leaf)))
                            .toList());
        });
    }

    private JsonNode syncing() throws InterruptedException {
        try {
            var _ = names.head().latest();
            return JSON.booleanNode(false);
        } catch (RpcError e) {
            long current = names.head().last().map(BlockInfo::number).orElse(0L);
            return JSON.objectNode()
                    .put("startingBlock", Hex.of(current))
                    .put("currentBlock", Hex.of(current))
                    .put("highestBlock", Hex.of(current + 1))
                    .put("reason", e.text());
        }
    }

    private JsonNode nonce(Parameters parameters) throws InterruptedException {
        Address address = parameters.address(0);
        Optional<Relay> pending =
                relay.filter(_ -> parameters.values().path(1).asText().equals("pending"));
        return read(Leaf.account(address), parameters.block(1), (block, found) -> {
            BigInteger nonce =
                    UnsignedLong.fromLongBits(found.account().nonce()).bigIntegerValue();
            return Hex.of(pending.map(sent -> sent.nextNonce(Parameters.text(address), nonce, block))
                    .orElse(nonce));
        });
    }

    private static Stream<Leaf> slots(AccountSlots of) {
        return of.slots().stream().map(slot -> Leaf.slot(of.account(), slot));
    }

    private JsonNode storageValues(Parameters parameters) throws InterruptedException {
        List<AccountSlots> wanted = parameters.accountSlots(0);
        return read(wanted.stream().flatMap(StateMethods::slots).toList(), parameters.block(1), false, (_, all) -> {
            Iterator<Value> found = all.iterator();
            ObjectNode values = JSON.objectNode();
            for (AccountSlots one : wanted) {
                ArrayNode words = values.putArray(Parameters.text(one.account()));
                one.slots().forEach(_ -> words.add(found.next().word().toString()));
            }
            return values;
        });
    }

    private JsonNode proof(Parameters parameters) throws InterruptedException {
        AccountSlots wanted = new AccountSlots(parameters.address(0), parameters.slots(1));
        List<Leaf> leaves = Stream.concat(Stream.of(Leaf.account(wanted.account())), slots(wanted))
                .toList();
        return read(leaves, parameters.block(2), true, (_, found) -> proof(parameters, found));
    }

    /** @param found the account, then its slots */
    private static JsonNode proof(Parameters parameters, List<Value> found) {
        ObjectNode proof = EvmCalls.fields(found.getFirst().account());
        proof.set("address", parameters.values().get(0));
        proof.set("accountProof", nodes(found.getFirst().provenAccount().proof()));
        ArrayNode storage = proof.putArray("storageProof");
        JsonNode keys = parameters.values().path(1);
        for (int i = 0; i < keys.size(); i++) {
            ProvenSlot slot = found.get(1 + i).provenSlot();
            // As nodes do: a key that was given as a number comes back as one.
            boolean isNumber = keys.path(i).asText().length() <= 2 * Bytes32.LENGTH;
            storage.addObject()
                    .put(
                            "key",
                            isNumber
                                    ? Hex.of(Hex.number(keys.path(i)))
                                    : slot.slot().toString())
                    .put("value", Hex.of(new BigInteger(1, slot.value().bytes())))
                    .set("proof", nodes(slot.proof()));
        }
        return proof;
    }

    private static ArrayNode nodes(List<byte[]> proof) {
        ArrayNode nodes = JSON.arrayNode();
        proof.forEach(node -> nodes.add(Hex.of(node)));
        return nodes;
    }
}
