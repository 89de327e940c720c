package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.os.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts messages and binds them to their sender with AES-GCM. This is needed because any local client can join the
 * administration process group, read its messages and send to it.
 */
final class MessageCipher {
    /** The range of key sizes that {@code carousel keygen} can write. */
    private static final int MIN_KEY_BYTES = 128;

    private static final int MAX_KEY_BYTES = 4096;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final SecretKeySpec key;
    private final SecureRandom nonces = new SecureRandom();

    MessageCipher(byte[] secret) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
            key = new SecretKeySpec(mac.doFinal("carousel.administration 1".getBytes(StandardCharsets.UTF_8)), "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JVM does not provide HMAC-SHA256", e);
        }
    }

    static MessageCipher read(Path file) throws AdministrationException {
        try {
            long bytes = Files.size(file);
            if (!Files.isRegularFile(file) || bytes < MIN_KEY_BYTES || bytes > MAX_KEY_BYTES) {
                throw new AdministrationException(
                        "the key %s is not a file of %d to %d bytes; create one with \"carousel keygen\""
                                .formatted(file, MIN_KEY_BYTES, MAX_KEY_BYTES));
            }
            if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                    .endsWith("------")) {
                throw new AdministrationException(
                        "the key " + file + " is accessible to other users, expected mode 400 or 600");
            }
            return new MessageCipher(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new AdministrationException("the key " + file + " cannot be read: " + FileErrors.reason(e));
        }
    }

    ByteBuffer encrypt(GroupMember sender, ByteBuffer message) {
        byte[] nonce = new byte[NONCE_BYTES];
        nonces.nextBytes(nonce);
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, sender, nonce).doFinal(PeerFields.array(message));
            return ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                    .put(nonce)
                    .put(encrypted)
                    .flip();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JVM does not provide AES-GCM", e);
        }
    }

    /** Decrypts a message. Returns null unless this sender encrypted it with this key. */
    @Nullable
    ByteBuffer decrypt(GroupMember sender, ByteBuffer encrypted) {
        if (encrypted.remaining() < NONCE_BYTES + TAG_BYTES) {
            return null;
        }
        byte[] bytes = PeerFields.array(encrypted);
        try {
            return ByteBuffer.wrap(cipher(Cipher.DECRYPT_MODE, sender, Arrays.copyOf(bytes, NONCE_BYTES))
                    .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES));
        } catch (GeneralSecurityException e) {
            return null;
        }
    }

    private Cipher cipher(int mode, GroupMember sender, byte[] nonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(PeerFields.encodeMembers(List.of(sender)));
        return cipher;
    }
}
