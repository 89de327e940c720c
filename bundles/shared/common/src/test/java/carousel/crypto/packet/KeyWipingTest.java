package carousel.crypto.packet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.crypto.PacketCrypto;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that no key material or plaintext stays in memory after {@code close()}. */
class KeyWipingTest {
    private final FakeHmac hmac = new FakeHmac();
    private final FakeCipher cipher = new FakeCipher();

    @Test
    void closeWipesAesKeysAndBuffers() {
        PacketCrypto crypto = new AesPacketCrypto(cipher, hmac, new SaltSource(new SecureRandom()));
        roundTripPacket(crypto);
        assertFalse(cipher.seen.isEmpty());
        crypto.close();
        assertTrue(cipher.isWiped);
        assertTrue(hmac.isWiped);
        cipher.seen.forEach(KeyWipingTest::assertZero);
        hmac.seen.forEach(KeyWipingTest::assertZero);
    }

    @Test
    void closeWipesHmacKeyAndBuffers() {
        PacketCrypto crypto = new HashPacketCrypto(hmac);
        roundTripPacket(crypto);
        crypto.close();
        assertTrue(hmac.isWiped);
        hmac.seen.forEach(KeyWipingTest::assertZero);
    }

    @Test
    void wipesHmacPads() {
        HmacPads pads = new HmacPads(new byte[] {1, 2, 3}, 64);
        assertNotEquals(0, pads.inner()[0]);
        pads.wipe();
        assertZero(pads.inner());
        assertZero(pads.outer());
    }

    @Test
    void saltsIncrementFromRandomStartAndAreWiped() {
        SaltSource salts = new SaltSource(new SecureRandom());
        byte[] first = new byte[16];
        byte[] second = new byte[16];
        salts.next(first, 0);
        salts.next(second, 0);
        assertArrayEquals(Arrays.copyOf(first, 8), Arrays.copyOf(second, 8));
        assertTrue(ByteBuffer.wrap(second).getLong(8) == ByteBuffer.wrap(first).getLong(8) + 1);
        salts.wipe();
        salts.next(first, 0);
        assertZero(first);
    }

    /** When the buffer grows, the old array must not keep its packet. */
    @Test
    void wipesOldArrayWhenBufferGrows() {
        WorkBuffer buffer = new WorkBuffer();
        byte[] small = buffer.ofAtLeast(10);
        Arrays.fill(small, (byte) 1);
        assertTrue(buffer.ofAtLeast(10_000).length >= 10_000);
        assertZero(small);
    }

    private static void roundTripPacket(PacketCrypto crypto) {
        ByteBuffer sealed = ByteBuffer.allocate(200);
        crypto.seal(ByteBuffer.wrap(new byte[] {1, 2, 3}), sealed);
        ByteBuffer plain = ByteBuffer.allocate(3);
        assertTrue(crypto.open(sealed.flip(), plain));
        assertArrayEquals(new byte[] {1, 2, 3}, plain.array());
    }

    private static void assertZero(byte[] bytes) {
        assertArrayEquals(new byte[bytes.length], bytes);
    }

    /** Copies instead of encrypting, and records the arrays that it is given. */
    private static final class FakeCipher implements CbcCipher {
        private final List<byte[]> seen = new ArrayList<>();
        private boolean isWiped;

        @Override
        public void encrypt(byte[] clear, byte[] wire, int lengthBytes, int strideBytes, int packets) {
            copy(clear, wire, packets * strideBytes);
        }

        @Override
        public void decrypt(byte[] wire, byte[] clear, int lengthBytes) {
            copy(wire, clear, lengthBytes);
        }

        @Override
        public void wipe() {
            isWiped = true;
        }

        private void copy(byte[] from, byte[] to, int lengthBytes) {
            System.arraycopy(from, 0, to, 0, lengthBytes);
            seen.add(from);
            seen.add(to);
        }
    }

    /** Sums the bytes instead of hashing, and records the arrays that it is given. */
    private static final class FakeHmac implements PacketHmac {
        private final List<byte[]> seen = new ArrayList<>();
        private boolean isWiped;

        @Override
        public int hashBytes() {
            return 1;
        }

        @Override
        public void compute(byte[] packet, int offset, int lengthBytes, byte[] target, int targetOffset) {
            byte sum = 0;
            for (int index = 0; index < lengthBytes; index++) {
                sum += packet[offset + index];
            }
            target[targetOffset] = sum;
            seen.add(packet);
            seen.add(target);
        }

        @Override
        public void wipe() {
            isWiped = true;
        }
    }
}
