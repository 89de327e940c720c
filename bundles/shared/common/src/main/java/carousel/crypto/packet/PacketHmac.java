package carousel.crypto.packet;

/** An HMAC (RFC 2104) with a fixed key. */
public interface PacketHmac {
    /** Returns the length of the HMAC. */
    int hashBytes();

    /** Computes the HMAC of a range of bytes. The source and the target may be the same array. */
    void compute(byte[] packet, int offset, int lengthBytes, byte[] target, int targetOffset);

    /** Erases the key material, as far as the library allows. */
    void wipe();
}
