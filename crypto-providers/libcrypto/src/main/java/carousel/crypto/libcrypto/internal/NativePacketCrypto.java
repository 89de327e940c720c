package carousel.crypto.libcrypto.internal;

import static carousel.crypto.packet.CbcCipher.BLOCK_BYTES;

import carousel.api.crypto.PacketCrypto;
import carousel.crypto.packet.CryptoSuite;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;

/**
 * Protects packets in native memory, with one copy in and one copy out. The classes of {@link carousel.crypto.packet}
 * work on arrays, and would add four copies per packet. Not thread-safe.
 *
 * <p>Salts are derived as in {@link carousel.crypto.packet.AesPacketCrypto}: the first block of a packet is a secret
 * counter, whose ciphertext is the salt.
 */
final class NativePacketCrypto implements PacketCrypto {
    private static final long EVERY_BYTE = 0x0101010101010101L;

    private final NativeBuffer work;
    private final KeyedContexts contexts;
    private final int hashBytes;

    /** 0 if packets are only authenticated. */
    private final int blockBytes;

    private long counterHigh;
    private long counterLow;

    /** The last ciphertext block, which the cipher uses as the next initialisation vector. */
    private long vectorHigh;

    private long vectorLow;

    /** Throws {@link IllegalArgumentException} if the library does not provide an algorithm. */
    NativePacketCrypto(CryptoSuite suite, byte[] key, SecureRandom random, NativeBuffer work) {
        this.work = work;
        hashBytes = suite.hash().hashBytes();
        blockBytes = suite.aesKeyBytes() == 0 ? 0 : BLOCK_BYTES;
        counterHigh = random.nextLong();
        counterLow = random.nextLong();
        work.ofAtLeast(key.length).put(0, key);
        try {
            contexts = new KeyedContexts(suite, work.address(), key.length);
        } finally {
            work.wipe();
        }
    }

    @Override
    public int hashBytes() {
        return hashBytes;
    }

    @Override
    public int saltBytes() {
        return blockBytes;
    }

    @Override
    public int blockBytes() {
        return blockBytes;
    }

    @Override
    public void seal(ByteBuffer plain, ByteBuffer sealed) {
        int sealedBytes = sealedBytes(plain.remaining());
        ByteBuffer packet = prepareSealing(sealedBytes, sealed);
        seal(plain, plain.position(), plain.remaining(), packet, 0);
        append(packet, 0, sealedBytes, sealed);
    }

    @Override
    public void sealAll(ByteBuffer plain, int packetBytes, ByteBuffer sealed) {
        int restBytes = plain.remaining() % packetBytes;
        int sealedBytes = plain.remaining() / packetBytes * sealedBytes(packetBytes)
                + (restBytes > 0 ? sealedBytes(restBytes) : 0);
        ByteBuffer packets = prepareSealing(sealedBytes, sealed);
        int limit = plain.limit();
        for (int from = plain.position(), at = 0; from < limit; from += packetBytes) {
            at = seal(plain, from, Math.min(packetBytes, limit - from), packets, at);
        }
        append(packets, 0, sealedBytes, sealed);
    }

    private ByteBuffer prepareSealing(int sealedBytes, ByteBuffer sealed) {
        if (contexts.isClosed()) {
            throw new IllegalStateException("This crypto configuration is closed.");
        }
        if (sealedBytes > sealed.remaining()) {
            throw new BufferOverflowException();
        }
        return work.ofAtLeast(sealedBytes);
    }

    /** Seals one packet into the work buffer, and returns the index of its end. */
    private int seal(ByteBuffer plain, int from, int plainBytes, ByteBuffer packets, int at) {
        int signedBytes = sealedBytes(plainBytes) - hashBytes;
        int end = at + signedBytes;
        long address = work.address() + at;
        if (blockBytes == 0) {
            packets.put(at, plain, from, plainBytes);
        } else {
            // The cipher applies the same XOR again, so the salt is exactly the encrypted counter.
            packets.putLong(at, counterHigh ^ vectorHigh).putLong(at + Long.BYTES, counterLow++ ^ vectorLow);
            long padding = (signedBytes - BLOCK_BYTES - plainBytes) * EVERY_BYTE;
            packets.putLong(end - BLOCK_BYTES, padding).putLong(end - Long.BYTES, padding);
            packets.put(at + BLOCK_BYTES, plain, from, plainBytes);
            contexts.encrypt(address, signedBytes);
            vectorHigh = packets.getLong(end - BLOCK_BYTES);
            vectorLow = packets.getLong(end - Long.BYTES);
        }
        contexts.computeHmac(address, signedBytes, address + signedBytes);
        return end + hashBytes;
    }

    @Override
    public boolean open(ByteBuffer sealed, ByteBuffer plain) {
        int sealedBytes = sealed.remaining();
        int signedBytes = sealedBytes - hashBytes;
        boolean hasValidLength =
                blockBytes == 0 ? signedBytes > 0 : signedBytes >= 2 * BLOCK_BYTES && signedBytes % BLOCK_BYTES == 0;
        if (!hasValidLength || contexts.isClosed()) {
            return false;
        }
        ByteBuffer packet = work.ofAtLeast(sealedBytes + hashBytes);
        long address = work.address();
        packet.put(0, sealed, sealed.position(), sealedBytes);
        contexts.computeHmac(address, signedBytes, address + sealedBytes);
        if (!areEqualHashes(packet, signedBytes, sealedBytes)) {
            return false;
        }
        int plainBytes = signedBytes;
        if (blockBytes > 0) {
            contexts.decrypt(address, signedBytes);
            int padding =
                    paddingBytes(packet.getLong(signedBytes - BLOCK_BYTES), packet.getLong(signedBytes - Long.BYTES));
            if (padding == 0) {
                return false;
            }
            plainBytes -= BLOCK_BYTES + padding;
        }
        if (plainBytes > plain.remaining()) {
            return false;
        }
        append(packet, blockBytes, plainBytes, plain);
        return true;
    }

    /** Compares in constant time. Every hash has a multiple of four bytes. */
    private boolean areEqualHashes(ByteBuffer packet, int claimedAt, int computedAt) {
        int difference = 0;
        for (int i = 0; i < hashBytes; i += Integer.BYTES) {
            difference |= packet.getInt(claimedAt + i) ^ packet.getInt(computedAt + i);
        }
        return difference == 0;
    }

    /** Returns the length of the PKCS#7 padding of a big-endian block, or 0 if it is malformed. Takes constant time. */
    private static int paddingBytes(long high, long low) {
        int padding = (int) low & 0xff;
        int difference = ((padding - 1) | (BLOCK_BYTES - padding)) >>> 31;
        for (int fromEnd = 0; fromEnd < BLOCK_BYTES; fromEnd++) {
            int octet = (int) ((fromEnd < Long.BYTES ? low : high) >>> (fromEnd % Long.BYTES * Byte.SIZE)) & 0xff;
            int paddingMask = (fromEnd - padding) >> 31;
            difference |= paddingMask & (octet ^ padding);
        }
        return padding & ((difference - 1) >> 31);
    }

    private static void append(ByteBuffer source, int from, int lengthBytes, ByteBuffer target) {
        int position = target.position();
        target.put(position, source, from, lengthBytes).position(position + lengthBytes);
    }

    @Override
    public void close() {
        contexts.close();
        work.wipe();
        counterHigh = 0;
        counterLow = 0;
    }
}
