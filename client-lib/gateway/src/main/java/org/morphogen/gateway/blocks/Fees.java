package org.morphogen.gateway.blocks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** Fees. What headers state comes from them; suggestions cannot be proved, and are bounded by them. Thread-safe. */
public record Fees(HeaderChain chain, Upstream upstream) {
    /** A tip may always be so high, 5 gwei; else twice the base fee. */
    private static final BigInteger USUAL_TIP = BigInteger.valueOf(5_000_000_000L);

    private static final BigInteger BASE_FEE_CHANGE = BigInteger.valueOf(8);

    /** Answers eth_maxPriorityFeePerGas. */
    public BigInteger tip(BlockHeader latest) throws InterruptedException {
        return number(upstream.call("eth_maxPriorityFeePerGas")).min(maxTip(latest));
    }

    /** Answers eth_gasPrice. An upstream that is ahead may know a lower base fee, at which estimates would fail here. */
    public BigInteger gasPrice(BlockHeader latest) throws InterruptedException {
        return number(upstream.call("eth_gasPrice"))
                .max(baseFee(latest))
                .min(baseFee(latest).add(maxTip(latest)));
    }

    /** Answers eth_blobBaseFee; empty before Cancun, where nodes answer null. */
    public Optional<BigInteger> blobPrice(BlockHeader latest) throws InterruptedException {
        if (HeaderJson.number(latest, "excessBlobGas").isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                number(upstream.call("eth_blobBaseFee")).min(blobPrices().maxNext(latest)));
    }

    /** Answers eth_feeHistory. */
    public ObjectNode history(BlockInfo newest, BlockRange range, List<Double> percentiles)
            throws InterruptedException {
        List<BlockHeader> headers = chain.headers(newest, range);
        JsonNode sent = upstream.call("eth_feeHistory", Hex.of(range.size()), Hex.of(range.last()), percentiles);
        ObjectNode history = JsonNodeFactory.instance.objectNode().put("oldestBlock", Hex.of(range.first()));
        for (int i = 0; i < headers.size(); i++) {
            BlockHeader header = headers.get(i);
            history.withArrayProperty("baseFeePerGas").add(Hex.of(baseFee(header)));
            history.withArrayProperty("gasUsedRatio")
                    .add(field(header, "gasUsed").doubleValue()
                            / field(header, "gasLimit").doubleValue());
            if (!percentiles.isEmpty()) {
                ArrayNode rewards = history.withArrayProperty("reward").addArray();
                for (int j = 0; j < percentiles.size(); j++) {
                    rewards.add(
                            Hex.of(number(sent.path("reward").path(i).path(j)).min(maxTip(header))));
                }
            }
        }
        history.withArrayProperty("baseFeePerGas").add(Hex.of(nextBaseFee(headers.getLast())));
        addBlobs(history, headers, sent);
        return history;
    }

    /** The prices are left out if one of them does not fit its header. */
    private void addBlobs(ObjectNode history, List<BlockHeader> headers, JsonNode sent) {
        if (!sent.hasNonNull("baseFeePerBlobGas")) {
            return;
        }
        JsonNode stated = sent.path("baseFeePerBlobGas");
        List<Optional<BigInteger>> prices = new ArrayList<>();
        for (int i = 0; i < headers.size(); i++) {
            prices.add(blobPrices().of(headers.get(i), List.of(stated.path(i))));
        }
        prices.add(blobPrices().next(headers.getLast(), stated.path(headers.size())));
        if (prices.stream().allMatch(Optional::isPresent)) {
            ArrayNode listed = history.putArray("baseFeePerBlobGas");
            prices.forEach(price -> listed.add(Hex.of(price.orElseThrow())));
        }
        ArrayNode ratios = history.putArray("blobGasUsedRatio");
        for (int i = 0; i < headers.size(); i++) {
            ratios.add(ratio(sent.path("blobGasUsedRatio").path(i)));
        }
    }

    private BlobPrices blobPrices() {
        return new BlobPrices(upstream.chainId());
    }

    private static double ratio(JsonNode sent) {
        return Math.clamp(sent.doubleValue(), 0, 1);
    }

    private static BigInteger number(JsonNode sent) {
        try {
            return Hex.number(sent);
        } catch (IllegalArgumentException e) {
            throw RpcError.failed("--upstream sent fees that cannot be read. Ask again, or name another one.");
        }
    }

    private static BigInteger field(BlockHeader header, String name) {
        return HeaderJson.number(header, name).orElse(BigInteger.ZERO);
    }

    private static BigInteger baseFee(BlockHeader header) {
        return field(header, "baseFeePerGas");
    }

    private static BigInteger maxTip(BlockHeader header) {
        return USUAL_TIP.max(baseFee(header).shiftLeft(1));
    }

    /** EIP-1559. */
    private static BigInteger nextBaseFee(BlockHeader header) {
        BigInteger target = field(header, "gasLimit").shiftRight(1).max(BigInteger.ONE);
        BigInteger above = field(header, "gasUsed").subtract(target);
        BigInteger change = baseFee(header).multiply(above).divide(target).divide(BASE_FEE_CHANGE);
        return baseFee(header).add(above.signum() > 0 ? change.max(BigInteger.ONE) : change);
    }
}
