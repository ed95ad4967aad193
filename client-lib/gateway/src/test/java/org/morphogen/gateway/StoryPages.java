package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.client.internal.state.PagePool;
import org.morphogen.client.proof.Wave;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/** Serves a story's codes page by page, to the client's own pool. */
final class StoryPages {
    private static final int PAGE_BYTES = 2028;
    private static final int MAX_PAGES = 33;

    private StoryPages() {}

    static PagePool.Joined fetch(Wave wave, List<byte[]> wanted, JsonNode event) {
        Map<Bytes32, byte[]> codes = new LinkedHashMap<>();
        wanted.stream().filter(code -> code.length > 0).forEach(code -> codes.put(Keccak256.of(code), code));
        int places = wave.shape().codes();
        List<Bytes32> lacking = codes.keySet().stream()
                .filter(wave.hasCode().negate())
                .limit(places)
                .toList();
        PagePool pool = new PagePool(lacking, places, MAX_PAGES, wave.unfinished());
        return pool.join(
                pool.keys().stream().map(key -> find(codes, key, event)).toList());
    }

    private static FoundItems find(Map<Bytes32, byte[]> codes, byte[] key, JsonNode event) {
        byte[] code = codes.getOrDefault(Bytes32.of(Arrays.copyOf(key, Bytes32.LENGTH)), new byte[0]);
        int page = key[key.length - 1] & 0xff;
        boolean isMisfit = page == event.path("misfitPage").asInt(-1);
        if (isMisfit || page * PAGE_BYTES >= code.length) {
            return new FoundItems(true, isMisfit, List.of());
        }
        byte[] content = Arrays.copyOfRange(code, page * PAGE_BYTES, Math.min(code.length, (page + 1) * PAGE_BYTES));
        content[0] ^= (byte) (page == event.path("forgedPage").asInt(-1) ? 1 : 0);
        return new FoundItems(true, false, List.of(content));
    }
}
