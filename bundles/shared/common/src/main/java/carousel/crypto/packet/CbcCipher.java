package carousel.crypto.packet;

/** AES-CBC with a fixed key. Operates on whole blocks, starting at index 0 of the arrays. */
public interface CbcCipher {
    /** The AES block size. */
    int BLOCK_BYTES = 16;

    /**
     * Encrypts packets of equal length, each with an initialisation vector of zeros.
     *
     * @param strideBytes the distance between the starts of consecutive packets, in both arrays
     */
    void encrypt(byte[] plaintext, byte[] ciphertext, int lengthBytes, int strideBytes, int packets);

    /** Decrypts a packet with an arbitrary initialisation vector, so the first output block is meaningless. */
    void decrypt(byte[] ciphertext, byte[] plaintext, int lengthBytes);

    /** Erases the key material, as far as the library allows. */
    void wipe();
}
