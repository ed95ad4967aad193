package org.morphogen.gateway.rpc;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.ObjectMapper;

/**
 * Parser limits for untrusted JSON. A length limit is not enough: once parsed, {@code {}} takes forty times its size.
 */
public final class BoundedJson {
    /** Heap bytes per JSON token in Jackson's tree, excluding its text. */
    public static final int TOKEN_BYTES = 72;

    public static final int MAX_DEPTH = 64;
    /** Maximum length of a field name. It is low because Jackson caches names across documents. */
    private static final int MAX_NAME_CHARS = 256;

    private BoundedJson() {}

    /**
     * Returns a mapper that throws StreamConstraintsException if token count, nesting or name length exceed their
     * limits.
     */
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
