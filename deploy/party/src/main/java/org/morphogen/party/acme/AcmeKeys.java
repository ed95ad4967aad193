package org.morphogen.party.acme;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import org.jose4j.jwk.EllipticCurveJsonWebKey;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.lang.JoseException;

/** Makes key pairs, and writes and reads them as JSON Web Keys (RFC 7517), which hold both halves. */
final class AcmeKeys {
    private static final String SIGNATURE = "SHA256withECDSA";

    private AcmeKeys() {}

    static KeyPair generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java cannot generate P-256 keys", e);
        }
    }

    static String encode(KeyPair keys) {
        PublicJsonWebKey key = new EllipticCurveJsonWebKey((ECPublicKey) keys.getPublic());
        key.setPrivateKey(keys.getPrivate());
        return key.toJson(JsonWebKey.OutputControlLevel.INCLUDE_PRIVATE);
    }

    /** Fails unless the two halves belong together. */
    static KeyPair decode(String json) throws JoseException, GeneralSecurityException {
        PublicJsonWebKey key = PublicJsonWebKey.Factory.newPublicJwk(json);
        Signature signature = Signature.getInstance(SIGNATURE);
        signature.initSign(key.getPrivateKey());
        byte[] signed = signature.sign();
        signature.initVerify(key.getPublicKey());
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("the public and private keys do not match");
        }
        return new KeyPair(key.getPublicKey(), key.getPrivateKey());
    }
}
