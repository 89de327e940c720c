package carousel.crypto.packet;

import java.security.MessageDigest;
import java.util.Arrays;

/** Appends and verifies the HMAC of packets. */
final class Authenticator {
    private final PacketHmac hmac;
    private final byte[] computed;
    private final byte[] claimed;

    Authenticator(PacketHmac hmac) {
        this.hmac = hmac;
        computed = new byte[hmac.hashBytes()];
        claimed = new byte[hmac.hashBytes()];
    }

    int hashBytes() {
        return computed.length;
    }

    /** Writes the HMAC of a range of bytes directly after that range. */
    void append(byte[] packet, int offset, int lengthBytes) {
        hmac.compute(packet, offset, lengthBytes, packet, offset + lengthBytes);
    }

    /** Returns whether the first {@code lengthBytes} bytes are followed by their HMAC. Compares in constant time. */
    boolean verify(byte[] packet, int lengthBytes) {
        hmac.compute(packet, 0, lengthBytes, computed, 0);
        System.arraycopy(packet, lengthBytes, claimed, 0, claimed.length);
        return MessageDigest.isEqual(computed, claimed);
    }

    void wipe() {
        hmac.wipe();
        Arrays.fill(computed, (byte) 0);
        Arrays.fill(claimed, (byte) 0);
    }
}
