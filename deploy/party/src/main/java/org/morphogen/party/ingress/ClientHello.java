package org.morphogen.party.ingress;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/**
 * What decides on the certificate in a client's first TLS message. Netty reads the name from it, but not the protocols.
 *
 * @param serverName in lower case; empty if the client names none
 * @param isChallenge whether the client offers ACME's protocol alone, as a validating authority does
 */
record ClientHello(String serverName, boolean isChallenge) {
    static final String ACME_PROTOCOL = "acme-tls/1";

    private static final int VERSION_AND_RANDOM_BYTES = 34;
    private static final int SERVER_NAME = 0;
    private static final int ALPN = 16;

    /** Reads the message's body, without changing the buffer; empty if it is malformed. */
    static Optional<ClientHello> parse(ByteBuf message) {
        try {
            ByteBuf rest = message.slice().skipBytes(VERSION_AND_RANDOM_BYTES);
            // The session id, the cipher suites and the compression methods precede the extensions.
            rest.skipBytes(rest.readUnsignedByte());
            rest.skipBytes(rest.readUnsignedShort());
            rest.skipBytes(rest.readUnsignedByte());
            return Optional.of(ofExtensions(rest.isReadable() ? vector(rest) : rest));
        } catch (IndexOutOfBoundsException _) {
            return Optional.empty();
        }
    }

    private static ClientHello ofExtensions(ByteBuf extensions) {
        String name = "";
        boolean isChallenge = false;
        while (extensions.isReadable()) {
            int type = extensions.readUnsignedShort();
            ByteBuf content = vector(extensions);
            if (type == SERVER_NAME) {
                name = vector(vector(content).skipBytes(1)).toString(StandardCharsets.US_ASCII);
            } else if (type == ALPN) {
                ByteBuf protocols = vector(content);
                String first = protocols.readSlice(protocols.readUnsignedByte()).toString(StandardCharsets.US_ASCII);
                isChallenge = first.equals(ACME_PROTOCOL) && !protocols.isReadable();
            }
        }
        return new ClientHello(name.toLowerCase(Locale.ROOT), isChallenge);
    }

    private static ByteBuf vector(ByteBuf from) {
        return from.readSlice(from.readUnsignedShort());
    }
}
