package carousel.knet.internal.crypto;

import carousel.knet.internal.wire.Header;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that encryption and authentication add to a packet, and the resulting MTU calculations (knet-wire 5.2).
 *
 * @param saltBytes length of the salt (S): 16 with a cipher, otherwise 0
 * @param hashBytes length of the HMAC (H), or 0 without crypto
 * @param blockBytes block size for padding (B): 16 with a cipher, otherwise 0
 */
public record CryptoOverhead(int saltBytes, int hashBytes, int blockBytes) {
    public static final CryptoOverhead NONE = new CryptoOverhead(0, 0, 0);

    /** Every IP network carries packets of this size. */
    public static final int IPV4_MINIMUM_BYTES = 576;

    public static final int IPV6_MINIMUM_BYTES = 1280;

    /** The overhead of IPv6 and SCTP together, the worst case that libknet subtracts for its safe minimum. */
    private static final int WORST_OVERHEAD_BYTES = 40 + 28;

    /**
     * Compares the fields. This method and hashCode are written out because the first call of a record's generated
     * methods adds several milliseconds to startup.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CryptoOverhead overhead
                && overhead.saltBytes == saltBytes
                && overhead.hashBytes == hashBytes
                && overhead.blockBytes == blockBytes;
    }

    @Override
    public int hashCode() {
        return (saltBytes * 31 + hashBytes) * 31 + blockBytes;
    }

    /** Returns the data bytes per fragment if the transport carries {@code transportPayloadBytes}. May be negative. */
    public int dataMtu(int transportPayloadBytes) {
        int payload = transportPayloadBytes;
        if (blockBytes != 0) {
            int padded = payload - saltBytes - hashBytes;
            payload = padded - Math.floorMod(padded, blockBytes) - 1 + saltBytes + hashBytes;
        }
        return payload - Header.MAX_BYTES - saltBytes - hashBytes;
    }

    /** Returns the length of a packet of {@code plainBytes} after encryption. */
    public int encryptedBytes(int plainBytes) {
        int padding = blockBytes == 0 ? 0 : blockBytes - plainBytes % blockBytes;
        return plainBytes + padding + saltBytes + hashBytes;
    }

    /** Returns a data MTU that is safe on every path. It is used until a link's own MTU is known. */
    public int safeMinimumDataMtu() {
        return dataMtu(IPV4_MINIMUM_BYTES - WORST_OVERHEAD_BYTES);
    }
}
