package org.morphogen.transport;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;

/** Wraps a key of OpenSSL's traditional forms, PKCS#1 for RSA and SEC 1 for EC, in PKCS#8, which alone Java reads. */
final class TraditionalKey {
    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    /** From here on, the first byte of a length in DER tells how many more follow. */
    private static final int LONG_FORM = 0x80;

    private TraditionalKey() {}

    /** Returns the key with the algorithm and curve of its certificate's public key. */
    static PKCS8EncodedKeySpec wrap(byte[] key, PublicKey publicKey) {
        byte[] algorithm = content(content(publicKey.getEncoded()));
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(element(INTEGER, new byte[1]));
        fields.writeBytes(element(SEQUENCE, algorithm));
        fields.writeBytes(element(OCTET_STRING, key));
        return new PKCS8EncodedKeySpec(element(SEQUENCE, fields.toByteArray()));
    }

    /** Returns the content of the first element of well-formed DER. */
    private static byte[] content(byte[] der) {
        int first = Byte.toUnsignedInt(der[1]);
        int more = Math.max(0, first - LONG_FORM);
        int length = more == 0 ? first : new BigInteger(1, der, 2, more).intValueExact();
        return Arrays.copyOfRange(der, 2 + more, 2 + more + length);
    }

    private static byte[] element(int tag, byte[] content) {
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        int lengthBytes = Math.ceilDiv(BigInteger.valueOf(content.length | 1).bitLength(), Byte.SIZE);
        if (content.length >= LONG_FORM) {
            der.write(LONG_FORM + lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            der.write(content.length >> (Byte.SIZE * i));
        }
        der.writeBytes(content);
        return der.toByteArray();
    }
}
