package org.morphogen.coordinator.cluster.otherparty;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.spec.X509EncodedKeySpec;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.HostStatement;
import org.morphogen.protocol.v1.SignedHosts;
import org.morphogen.transport.PeerCertificate;

/**
 * A member's signature of its address and of the key that ends TLS there. The handshake proves that key anew for each
 * connection, so a signature needs no challenge, and is of no use to a machine that relays it.
 */
public final class HostProof {
    private static final String ALGORITHM = "SHA256withECDSA";

    /** The same key signs certificates, none of which begins like this. */
    private static final ByteString PURPOSE = ByteString.copyFromUtf8("morphogen hosts\n");

    private HostProof() {}

    public static SignedHosts sign(HostStatement statement, PrivateKey ca) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initSign(ca);
            signature.update(PURPOSE.concat(statement.toByteString()).toByteArray());
            return SignedHosts.newBuilder()
                    .setStatement(statement.toByteString())
                    .setSignature(ByteString.copyFrom(signature.sign()))
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java cannot sign with a member's key", e);
        }
    }

    static boolean isSignedBy(SignedHosts signed, ByteString key) {
        try {
            Signature signature = Signature.getInstance(ALGORITHM);
            signature.initVerify(
                    KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(key.toByteArray())));
            signature.update(PURPOSE.concat(signed.getStatement()).toByteArray());
            return signature.verify(signed.getSignature().toByteArray());
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    /** Returns how a statement names this certificate's key. */
    public static ByteString tlsKey(Certificate certificate) {
        return ByteString.copyFrom(
                Sha256.of(certificate.getPublicKey().getEncoded()).bytes());
    }

    /** Returns the same for the server at the other end of a connection; empty without TLS. */
    static ByteString tlsKey(Attributes connection) {
        return PeerCertificate.of(connection).map(HostProof::tlsKey).orElse(ByteString.EMPTY);
    }
}
