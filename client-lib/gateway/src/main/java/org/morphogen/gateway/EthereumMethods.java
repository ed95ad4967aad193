package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.UnsignedLong;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.history.Relay;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;

/** The methods about the state, which only the parties are asked for. All others are passed on. Thread-safe. */
final class EthereumMethods implements RpcMethods {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final int MOST_ATTEMPTS = 3;
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Set<FailureReason> MOVED_ON =
            Set.of(FailureReason.EPOCH_REPLACED, FailureReason.EPOCH_OUTSIDE_WINDOW, FailureReason.PARTIES_DISAGREE);

    private final long chainId;
    private final NamedBlocks names;
    private final PrivateState state;
    private final Optional<Calls> calls;
    private final Optional<Relay> relay;
    private final RpcMethods others;

    private interface AtBlock {
        JsonNode answer(BlockInfo block) throws InterruptedException;
    }

    EthereumMethods(
            long chainId,
            NamedBlocks names,
            PrivateState state,
            Optional<Calls> calls,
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
            case "eth_getBalance" -> {
                Address address = parameters.address(0);
                yield at(
                        parameters.block(1),
                        block -> JSON.textNode(
                                Hex.of(state.account(address, block).balance())));
            }
            case "eth_getTransactionCount" -> nonce(parameters);
            case "eth_getCode" -> {
                Address address = parameters.address(0);
                yield at(parameters.block(1), block -> JSON.textNode(Hex.of(state.code(address, block))));
            }
            case "eth_getStorageAt" -> {
                AccountSlots wanted = new AccountSlots(parameters.address(0), List.of(parameters.slot(1)));
                yield at(
                        parameters.block(2),
                        block -> word(state.read(List.of(wanted), block).getFirst()));
            }
            case "eth_getStorageValues" -> storageValues(parameters);
            case "eth_getProof" -> {
                AccountSlots wanted = new AccountSlots(parameters.address(0), parameters.slots(1));
                yield at(parameters.block(2), block -> proof(parameters, state.read(List.of(wanted), block)));
            }
            case "eth_call", "eth_estimateGas", "eth_createAccessList" -> {
                Calls evm = calls.orElseThrow(() -> RpcError.refused(method, "the gateway was started with --no-evm."));
                yield at(parameters.block(1), block -> evm.answer(method, parameters, block));
            }
            default -> others.answer(method, parameters);
        };
    }

    /** Answers at a block. If the parties have left the latest one meanwhile, it begins anew; that depends on the chain alone. */
    private JsonNode at(BlockName name, AtBlock read) throws InterruptedException {
        for (int attempt = 1; true; attempt++) {
            try {
                return read.answer(names.withState(name));
            } catch (MorphogenException e) {
                if (!MOVED_ON.contains(e.reason()) || name != BlockName.Tag.LATEST || attempt == MOST_ATTEMPTS) {
                    throw e;
                }
                Thread.sleep(PAUSE);
            }
        }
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
        return at(parameters.block(1), block -> {
            BigInteger nonce = UnsignedLong.fromLongBits(
                            state.account(address, block).nonce())
                    .bigIntegerValue();
            return JSON.textNode(Hex.of(pending.map(sent -> sent.nextNonce(Parameters.text(address), nonce, block))
                    .orElse(nonce)));
        });
    }

    private JsonNode storageValues(Parameters parameters) throws InterruptedException {
        List<AccountSlots> wanted = parameters.accountSlots(0);
        return at(parameters.block(1), block -> {
            List<AccountSlots> withSlots =
                    wanted.stream().filter(one -> !one.slots().isEmpty()).toList();
            Iterator<ProvenAccount> found = state.read(withSlots, block).iterator();
            ObjectNode values = JSON.objectNode();
            for (AccountSlots one : wanted) {
                ArrayNode words = values.putArray(Parameters.text(one.account()));
                one.slots().forEach(_ -> words.add(word(found.next())));
            }
            return values;
        });
    }

    private static JsonNode word(ProvenAccount found) {
        return JSON.textNode(found.slots().getFirst().value().toString());
    }

    /** @param found the account once for each slot */
    private static JsonNode proof(Parameters parameters, List<ProvenAccount> found) {
        ProvenAccount account = found.getFirst();
        ObjectNode proof = Calls.leaf(account);
        proof.set("address", parameters.values().get(0));
        proof.set("accountProof", nodes(account.proof()));
        ArrayNode storage = proof.putArray("storageProof");
        JsonNode keys = parameters.values().path(1);
        for (int i = 0; i < keys.size(); i++) {
            ProvenSlot slot = found.get(i).slots().getFirst();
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
