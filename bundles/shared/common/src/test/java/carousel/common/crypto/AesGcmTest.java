package carousel.common.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class AesGcmTest {
    private static final byte[] MESSAGE = {1, 2, 3};
    private static final byte[] SENDER = {0, 0, 0, 1, 0, 0, 0, 2};

    private final AesGcm cipher = new AesGcm(secret(), "label");

    private static byte[] secret() {
        byte[] secret = new byte[128];
        for (int i = 0; i < secret.length; i++) {
            secret[i] = (byte) i;
        }
        return secret;
    }

    @Test
    void decryptsAnAdministrationMessageOfRelease03() {
        byte[] released = HexFormat.of().parseHex("b9000cd7e2934997d916fdbc0402a9035d8813c6aa6d466a51375ccbb64e62");
        assertArrayEquals(MESSAGE, new AesGcm(secret(), "carousel.administration 1").decrypt(released, SENDER));
    }

    @Test
    void usesANewNonceForEachMessage() {
        byte[] encrypted = cipher.encrypt(MESSAGE, SENDER);
        assertArrayEquals(MESSAGE, cipher.decrypt(encrypted, SENDER));
        assertFalse(Arrays.equals(encrypted, cipher.encrypt(MESSAGE, SENDER)));
    }

    @Test
    void rejectsAnotherSecretLabelOrContext() {
        byte[] encrypted = cipher.encrypt(MESSAGE, SENDER);
        assertNull(new AesGcm(new byte[128], "label").decrypt(encrypted, SENDER));
        assertNull(new AesGcm(secret(), "other").decrypt(encrypted, SENDER));
        assertNull(cipher.decrypt(encrypted, new byte[0]));
    }

    @Test
    void rejectsTruncatedAndChangedMessages() {
        byte[] encrypted = cipher.encrypt(MESSAGE, SENDER);
        for (int i = 0; i < encrypted.length; i++) {
            assertNull(cipher.decrypt(Arrays.copyOf(encrypted, i), SENDER));
            byte[] changed = encrypted.clone();
            changed[i] ^= 1;
            assertNull(cipher.decrypt(changed, SENDER));
        }
    }
}
