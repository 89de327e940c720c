package carousel.crypto.libcrypto.internal;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.lang.ref.WeakReference;
import java.util.Map;

/**
 * JNA direct mappings of OpenSSL 3's libcrypto. Pointers are passed as {@code long}, so calls create no garbage.
 *
 * <p>The HMAC functions are deprecated. Their successor, EVP_MAC, computes wrong results when a context is reused
 * in OpenSSL before 3.0.3, which Ubuntu 22.04 ships.
 */
final class LibCrypto {
    static final String LIBRARY = "libcrypto.so.3";

    /** Without RTLD_GLOBAL, so that the symbols do not replace those of another copy of OpenSSL in this process. */
    private static final int RTLD_NOW = 2;

    /** OpenSSL's exit handler would free its global state while the event loop may still be encrypting. */
    private static final long OPENSSL_INIT_NO_ATEXIT = 0x80000;

    /** Cleared when no context is left. The launcher reads this field before it unbinds an old version. */
    static volatile WeakReference<Object> users = new WeakReference<>(null);

    private static boolean loaded;

    private LibCrypto() {}

    /**
     * Binds the functions, unless they are already bound.
     *
     * @throws LinkageError if JNA or the library cannot be loaded, or the library lacks a function
     */
    static synchronized void load(String library) {
        if (Native.POINTER_SIZE != Long.BYTES) {
            throw new UnsatisfiedLinkError("only 64-bit platforms are supported");
        }
        NativeLibrary opened = NativeLibrary.getInstance(library, Map.of(Library.OPTION_OPEN_FLAGS, RTLD_NOW));
        if (!loaded) {
            Native.register(LibCrypto.class, opened);
            if (OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, 0) != 1) {
                throw new UnsatisfiedLinkError("OPENSSL_init_crypto failed");
            }
            loaded = true;
        }
    }

    /** Returns an object that a context must keep for as long as it may call the library. */
    static synchronized Object acquireToken() {
        Object token = users.get();
        if (token == null) {
            token = new Object();
            users = new WeakReference<>(token);
        }
        return token;
    }

    /** Checks the result of a function that fails only if memory is exhausted. */
    static void check(int result) {
        if (result != 1) {
            ERR_clear_error();
            throw new IllegalStateException("libcrypto failed on valid input.");
        }
    }

    /** Returns the exception for an algorithm that the library lacks, or that the system's policy disables. */
    static IllegalArgumentException unsupported(String algorithm) {
        ERR_clear_error();
        return new IllegalArgumentException(LIBRARY + " does not provide " + algorithm + " on this system.");
    }

    private static native int OPENSSL_init_crypto(long options, long settings);

    private static native void ERR_clear_error();

    static native long EVP_get_cipherbyname(String name);

    static native long EVP_get_digestbyname(String name);

    static native long EVP_CIPHER_CTX_new();

    /** Also erases the key. Ignores 0. */
    static native void EVP_CIPHER_CTX_free(long context);

    static native int EVP_CipherInit_ex(long context, long cipher, long engine, long key, long iv, int encrypt);

    static native int EVP_CIPHER_CTX_set_padding(long context, int padding);

    static native int EVP_CipherUpdate(long context, long output, long outputLength, long input, int inputBytes);

    static native long HMAC_CTX_new();

    /** Also erases the key. Ignores 0. */
    static native void HMAC_CTX_free(long context);

    /** Restarts with the previous key and digest if both are 0. */
    static native int HMAC_Init_ex(long context, long key, int keyBytes, long digest, long engine);

    static native int HMAC_Update(long context, long input, long inputBytes);

    static native int HMAC_Final(long context, long output, long outputLength);
}
