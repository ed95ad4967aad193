package org.morphogen.bench.follow;

import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.Map;
import org.morphogen.hash.Bytes32;

/** A real account before and after a block, with the same code. */
public record AccountUpdate(RealAccount before, RealAccount after) {
    /** Returns the slots that differ, with their new words. */
    Map<Bytes32, Bytes32> written() {
        Map<Bytes32, Bytes32> written = new HashMap<>(Maps.toMap(before.words().keySet(), _ -> Bytes32.ZERO));
        written.putAll(after.words());
        written.entrySet().removeAll(before.words().entrySet());
        return written;
    }
}
