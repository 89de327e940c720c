package carousel.crypto.libcrypto.internal;

import carousel.crypto.packet.CryptoSuite;

/**
 * The contexts of libcrypto for one key. The cipher contexts are initialised only once, because that costs more than
 * encrypting a short packet. Each therefore uses the last ciphertext block of a packet as the initialisation vector of
 * the next. The first vector consists of zeros.
 */
final class KeyedContexts {
    private static final int DECRYPT = 0;
    private static final int ENCRYPT = 1;

    @SuppressWarnings("unused") // Only its reachability matters.
    private final Object token = LibCrypto.acquireToken();

    /** Holds the first vector, and later receives the output lengths, which equal the input lengths. */
    private final NativeBuffer scratch = new NativeBuffer();

    private long hmac;
    private long encryption;
    private long decryption;

    /** Throws {@link IllegalArgumentException} if the library does not provide an algorithm. */
    KeyedContexts(CryptoSuite suite, long keyAddress, int keyBytes) {
        long digest = LibCrypto.EVP_get_digestbyname(suite.hash().name());
        hmac = LibCrypto.HMAC_CTX_new();
        require(
                digest != 0 && hmac != 0 && LibCrypto.HMAC_Init_ex(hmac, keyAddress, keyBytes, digest, 0) == 1,
                suite.hash().name());
        if (suite.aesKeyBytes() > 0) {
            String name = "AES-" + suite.aesKeyBytes() * Byte.SIZE + "-CBC";
            long cipher = LibCrypto.EVP_get_cipherbyname(name);
            encryption = LibCrypto.EVP_CIPHER_CTX_new();
            decryption = LibCrypto.EVP_CIPHER_CTX_new();
            require(cipher != 0 && initialise(encryption, cipher, keyAddress, ENCRYPT), name);
            require(initialise(decryption, cipher, keyAddress, DECRYPT), name);
        }
    }

    private boolean initialise(long context, long cipher, long keyAddress, int direction) {
        return context != 0
                && LibCrypto.EVP_CipherInit_ex(context, cipher, 0, keyAddress, scratch.address(), direction) == 1
                && LibCrypto.EVP_CIPHER_CTX_set_padding(context, 0) == 1;
    }

    private void require(boolean isProvided, String algorithm) {
        if (!isProvided) {
            close();
            throw LibCrypto.unsupported(algorithm);
        }
    }

    /** Encrypts whole blocks in place. */
    void encrypt(long address, int lengthBytes) {
        LibCrypto.check(LibCrypto.EVP_CipherUpdate(encryption, address, scratch.address(), address, lengthBytes));
    }

    /** Decrypts whole blocks in place. */
    void decrypt(long address, int lengthBytes) {
        LibCrypto.check(LibCrypto.EVP_CipherUpdate(decryption, address, scratch.address(), address, lengthBytes));
    }

    void computeHmac(long address, int lengthBytes, long targetAddress) {
        LibCrypto.check(LibCrypto.HMAC_Init_ex(hmac, 0, 0, 0, 0)
                & LibCrypto.HMAC_Update(hmac, address, lengthBytes)
                & LibCrypto.HMAC_Final(hmac, targetAddress, 0));
    }

    boolean isClosed() {
        return hmac == 0;
    }

    /** Frees the contexts, which erases their keys. A second call does nothing. */
    void close() {
        LibCrypto.HMAC_CTX_free(hmac);
        LibCrypto.EVP_CIPHER_CTX_free(encryption);
        LibCrypto.EVP_CIPHER_CTX_free(decryption);
        hmac = 0;
        encryption = 0;
        decryption = 0;
    }
}
