package carousel.crypto.libcrypto.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.crypto.CryptoProvider;
import carousel.api.crypto.PacketCrypto;
import carousel.crypto.packet.CryptoSuite;
import carousel.crypto.packet.HashAlgorithm;
import carousel.itest.crypto.CryptoProviderContract;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LibCryptoProviderTest extends CryptoProviderContract {
    private static final CryptoSuite SUITE = new CryptoSuite(32, HashAlgorithm.SHA256);

    LibCryptoProviderTest() {
        super(providers().get(0));
    }

    private static List<CryptoProvider> providers() {
        List<CryptoProvider> providers = LibCryptoComponent.providers(LibCrypto.LIBRARY);
        Assumptions.assumeFalse(providers.isEmpty(), "needs OpenSSL 3 (Debian package libssl3)");
        return providers;
    }

    @Test
    void providesAllModels() {
        assertEquals(
                List.of("nss", "openssl", "gcrypt"),
                providers().stream().map(CryptoProvider::model).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"libcrypto.so.999", "/dev/null"})
    void providesNothingWithoutTheLibrary(String library) {
        assertEquals(List.of(), LibCryptoComponent.providers(library));
    }

    /** The uniqueness of the salts depends on this. */
    @Test
    void saltsAreEncryptedConsecutiveCounters() throws GeneralSecurityException {
        byte[] key = new byte[128];
        new Random(1).nextBytes(key);
        Cipher reference = Cipher.getInstance("AES/ECB/NoPadding");
        reference.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, 32, "AES"));
        List<ByteBuffer> counters = new ArrayList<>();
        try (PacketCrypto crypto = new NativePacketCrypto(SUITE, key, new SecureRandom(), new NativeBuffer())) {
            for (int packet = 0; packet < 3; packet++) {
                ByteBuffer sealed = ByteBuffer.allocate(256);
                crypto.seal(ByteBuffer.allocate(20 * packet + 1), sealed);
                counters.add(ByteBuffer.wrap(reference.doFinal(sealed.array(), 0, 16)));
            }
        }
        for (int packet = 1; packet < 3; packet++) {
            assertEquals(counters.get(0).getLong(0), counters.get(packet).getLong(0));
            assertEquals(
                    counters.get(0).getLong(8) + packet, counters.get(packet).getLong(8));
        }
    }

    @Test
    void leavesNeitherKeyNorPlaintextInNativeMemory() {
        byte[] secret = new byte[256];
        Arrays.fill(secret, (byte) 7);
        NativeBuffer work = new NativeBuffer();
        try (PacketCrypto crypto = new NativePacketCrypto(SUITE, secret, new SecureRandom(), work)) {
            assertIsErased(work);
            ByteBuffer sealed = ByteBuffer.allocate(512);
            crypto.seal(ByteBuffer.wrap(secret), sealed);
            assertTrue(crypto.open(sealed.flip(), ByteBuffer.allocate(512)));
        }
        assertIsErased(work);
    }

    private static void assertIsErased(NativeBuffer buffer) {
        ByteBuffer contents = buffer.ofAtLeast(0);
        assertEquals(ByteBuffer.allocate(contents.capacity()), contents);
    }
}
