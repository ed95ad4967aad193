package org.morphogen.server.zookeeper;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * Converts a record to the JSON bytes of a znode and back. Unknown fields are ignored, so that processes of two
 * versions can run side by side during an upgrade. All known ones must be there, except those that a later version has
 * added with {@code @JsonSetter(nulls = AS_EMPTY)}. Thread-safe.
 */
public final class RecordCodec<T extends Record> {
    private static final JsonMapper JSON = JsonMapper.builder()
            .addModule(new Jdk8Module())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final Class<T> type;

    /** Creates a codec for one record type. */
    public RecordCodec(Class<T> type) {
        this.type = type;
    }

    /** Returns the record's bytes. */
    public byte[] encode(T value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (JacksonException e) {
            throw new IllegalStateException("a " + type.getSimpleName() + " is always writable", e);
        }
    }

    /**
     * Reads a record from the bytes of the znode at {@code path}; fails with STORAGE_FAILED, naming the path, if the
     * bytes are not such a record.
     */
    public T decode(String path, byte[] bytes) {
        try {
            T value = JSON.readValue(bytes, type);
            if (value == null) {
                throw invalid(path, null);
            }
            return value;
        } catch (IOException e) {
            throw invalid(path, e);
        }
    }

    private MorphogenException invalid(String path, @Nullable Throwable cause) {
        return FailureReason.STORAGE_FAILED
                .because("ZooKeeper's " + path + " does not hold a valid " + type.getSimpleName() + ".")
                .causedBy(cause);
    }
}
