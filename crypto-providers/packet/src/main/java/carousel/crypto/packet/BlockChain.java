package carousel.crypto.packet;

/** AES-CBC with one key, on whole blocks at the beginning of arrays. */
public interface BlockChain {
    /** Length of a block. */
    int BLOCK_BYTES = 16;

    /**
     * Encrypts packets of one length, each with an initialisation vector of zeros.
     *
     * @param strideBytes from the beginning of one to that of the next, in both arrays
     */
    void encrypt(byte[] clear, byte[] wire, int lengthBytes, int strideBytes, int packets);

    /** Decrypts with any initialisation vector: what becomes of the first block is of no use. */
    void decrypt(byte[] wire, byte[] clear, int lengthBytes);

    /** Wipes what can be wiped of the key. */
    void wipe();
}
