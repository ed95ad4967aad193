package org.morphogen.client.internal.round;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.PublishPart;
import org.morphogen.protocol.v1.PublishStart;
import org.morphogen.round.RoundId;

/** All records of one publisher, as the parties get them. */
record RoundUpload(String publisher, Bytes32 sha256, ByteString records) {
    private static final int PART_BYTES = 512 << 10;

    static RoundUpload of(String publisher, ByteString records) {
        return new RoundUpload(publisher, Sha256.of(records.toByteArray()), records);
    }

    /** Returns the messages that bring the publication to a party. */
    Iterator<PublishPart> parts(RoundId round) {
        PublishPart start = PublishPart.newBuilder()
                .setStart(PublishStart.newBuilder()
                        .setId(ByteString.copyFrom(round.bytes()))
                        .setPublisher(publisher)
                        .setSha256(ByteString.copyFrom(sha256.bytes())))
                .build();
        return new Iterator<>() {
            private int sent = -1;

            @Override
            public boolean hasNext() {
                return sent < records.size();
            }

            @Override
            public PublishPart next() {
                if (!hasNext()) {
                    throw new NoSuchElementException("all is sent");
                }
                if (sent < 0) {
                    sent = 0;
                    return start;
                }
                int end = Math.min(records.size(), sent + PART_BYTES);
                PublishPart part = PublishPart.newBuilder()
                        .setRecords(records.substring(sent, end))
                        .build();
                sent = end;
                return part;
            }
        };
    }

    @Override
    public String toString() {
        return "Publication of " + publisher;
    }
}
