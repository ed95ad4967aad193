package org.morphogen.coordinator.feed.trace;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;

/**
 * Finds who signed the authorizations (EIP-7702) in a block's transactions; Nethermind's traces leave these accounts out.
 * The execution client recovers the signers, with its precompile.
 */
record AuthorityReader(EthereumNodeConnection node) {
    private static final String ECRECOVER = "0x0000000000000000000000000000000000000001";
    private static final byte MAGIC = 0x05;
    private static final int FIRST_V = 27;

    /** Returns the signers, as far as the client tells them; some may have signed what the block did not accept. */
    Set<AccountAddress> authorities(BlockHeader header) throws InterruptedException {
        List<RpcCall> calls = node.ask(
                        new RpcCall("eth_getBlockByHash", "[\"" + header.block().hash() + "\",true]"),
                        AuthorityReader::read)
                .result()
                .orElse(List.of());
        Set<AccountAddress> signers = new HashSet<>();
        for (List<RpcCall> batch : Lists.partition(calls, RpcCall.MAX_BATCH_CALLS)) {
            for (RpcAnswer<Optional<ByteString>> answer :
                    node.ask(batch, parser -> JsonHex.optionalBytes("signer", parser))) {
                answer.result()
                        .flatMap(Function.identity())
                        .filter(word -> word.size() == Bytes32.LENGTH)
                        .ifPresent(word ->
                                signers.add(AccountAddress.of(word.substring(Bytes32.LENGTH - AccountAddress.LENGTH)
                                        .toByteArray())));
            }
        }
        return signers;
    }

    private static List<RpcCall> read(JsonParser parser) throws IOException {
        List<RpcCall> calls = new ArrayList<>();
        forEachIn(
                "transactions",
                parser,
                () -> forEachIn("authorizationList", parser, () -> {
                    if (calls.size() == Json.MAX_ENTRIES) {
                        throw new InvalidJsonException(
                                "authorizationList: more than " + calls.size() + " in one block");
                    }
                    calls.add(recovery(Json.texts("authorizationList", parser)));
                }));
        return calls;
    }

    /** Reads the array that an object has under this name, if it is an object and has one. */
    private static void forEachIn(String array, JsonParser parser, Json.ElementReader elements) throws IOException {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            Json.object(array, parser, name -> {
                if (name.equals(array) && parser.currentToken() == JsonToken.START_ARRAY) {
                    Json.array(array, parser, elements);
                } else {
                    parser.skipChildren();
                }
            });
        }
    }

    private static RpcCall recovery(Map<String, String> signed) throws InvalidJsonException {
        byte[] message = Rlp.list(
                Rlp.number(word(signed, "chainId").bytes()),
                Rlp.string(JsonHex.bytes("authorizationList.address", signed.getOrDefault("address", ""))),
                Rlp.number(word(signed, "nonce").bytes()));
        String input = Keccak256.of(Bytes.concat(new byte[] {MAGIC}, message))
                + StorageWords.of(StorageWords.isZero(word(signed, "yParity")) ? FIRST_V : FIRST_V + 1)
                        .hex()
                + word(signed, "r").hex()
                + word(signed, "s").hex();
        return new RpcCall("eth_call", "[{\"to\":\"" + ECRECOVER + "\",\"data\":\"" + input + "\"},\"latest\"]");
    }

    private static Bytes32 word(Map<String, String> signed, String name) throws InvalidJsonException {
        return JsonHex.word("authorizationList." + name, signed.getOrDefault(name, ""));
    }
}
