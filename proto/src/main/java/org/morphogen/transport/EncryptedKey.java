package org.morphogen.transport;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * Opens encrypted private keys. Fails with SETTINGS_INVALID, and then names the file and what to do. No failure has a cause: that
 * could quote the key or the pass phrase.
 */
final class EncryptedKey {
    private EncryptedKey() {}

    /**
     * Returns the private key.
     *
     * @param setting the setting that names the key's file, for messages
     * @param encrypted the key as the file has it
     * @param passphraseFile has the pass phrase in its first line
     */
    static PKCS8EncodedKeySpec open(String setting, Path file, byte[] encrypted, Optional<Path> passphraseFile) {
        if (passphraseFile.isEmpty()) {
            throw unusable(
                    setting,
                    file,
                    "is encrypted. Put its passphrase in a file that only this process's user can read, and set"
                            + " passphraseFile, next to privateKey, to that file");
        }
        EncryptedPrivateKeyInfo key = parse(setting, file, encrypted);
        try {
            Cipher cipher = Cipher.getInstance(key.getAlgName());
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(key.getAlgName())
                            .generateSecret(new PBEKeySpec(passphrase(passphraseFile.get()))),
                    key.getAlgParameters());
            return key.getKeySpec(cipher);
        } catch (GeneralSecurityException e) {
            throw unusable(
                    setting,
                    file,
                    "cannot be decrypted with the passphrase on the first line of " + passphraseFile.get());
        }
    }

    private static EncryptedPrivateKeyInfo parse(String setting, Path file, byte[] encrypted) {
        try {
            return new EncryptedPrivateKeyInfo(encrypted);
        } catch (IOException e) {
            throw unusable(
                    setting,
                    file,
                    "is corrupt, or uses encryption that Java does not support. To re-encrypt it:"
                            + " openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out " + file.getFileName());
        }
    }

    private static char[] passphrase(Path file) {
        return PemFiles.text(PemFiles.read("tls.passphraseFile", file))
                .lines()
                .findFirst()
                .orElse("")
                .toCharArray();
    }

    private static MorphogenException unusable(String setting, Path file, String why) {
        return FailureReason.SETTINGS_INVALID.because(setting + ": " + file + " " + why + ".");
    }
}
