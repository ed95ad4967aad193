package org.morphogen.gateway.rpc;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.ObjectMapper;

/** Bounds JSON that comes from outside. Its length does not bound its memory: as a tree, {@code {}} takes forty times as much. */
public final class BoundedJson {
    /** What a token takes in Jackson's tree, besides its text. */
    public static final int TOKEN_BYTES = 72;

    public static final int MAX_DEPTH = 64;
    /** Jackson caches names from one document to the next. */
    private static final int MAX_NAME_CHARS = 256;

    private BoundedJson() {}

    /** Returns a mapper that fails with a StreamConstraintsException beyond these bounds. */
    public static ObjectMapper mapper(long maxTokens) {
        return new ObjectMapper(JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxTokenCount(maxTokens)
                        .maxNestingDepth(MAX_DEPTH)
                        .maxNameLength(MAX_NAME_CHARS)
                        .build())
                .build());
    }
}
