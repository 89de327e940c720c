package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.os.FileErrors;
import carousel.common.crypto.AesGcm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts messages and binds them to their sender with AES-GCM. This is needed because any local client can join the
 * administration process group, read its messages and send to it.
 */
final class MessageCipher {
    /** The range of key sizes that {@code carousel keygen} can write. */
    private static final int MIN_KEY_BYTES = 128;

    private static final int MAX_KEY_BYTES = 4096;

    private final AesGcm cipher;

    MessageCipher(byte[] secret) {
        cipher = new AesGcm(secret, "carousel.administration 1");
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
        return ByteBuffer.wrap(cipher.encrypt(PeerFields.array(message), context(sender)));
    }

    /** Decrypts a message. Returns null unless this sender encrypted it with this key. */
    @Nullable
    ByteBuffer decrypt(GroupMember sender, ByteBuffer encrypted) {
        byte[] message = cipher.decrypt(PeerFields.array(encrypted), context(sender));
        return message == null ? null : ByteBuffer.wrap(message);
    }

    private static byte[] context(GroupMember sender) {
        return PeerFields.array(PeerFields.encodeMembers(List.of(sender)));
    }
}
