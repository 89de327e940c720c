package org.bouncycastle.crypto;

/**
 * Replaces Bouncy Castle's class of the same name with only the methods that the embedded classes need. The original
 * creates key exchange parameters, entropy threads and a shutdown hook, which would keep every deployed version of this
 * bundle in memory.
 */
public final class CryptoServicesRegistrar {
    private static final NativeCode NATIVE_CODE = NativeCode.load();

    private CryptoServicesRegistrar() {}

    /** Returns whether a {@link NativeServices} service has native code. Called by the library's factories. */
    public static boolean hasEnabledService(String service) {
        return NATIVE_CODE.services().contains(service);
    }

    /** Allows every service. Called by each digest and cipher. */
    public static void checkConstraints(CryptoServiceProperties properties) {}

    /** Returns a short description of the available native code, or the reason why there is none. */
    public static String nativeStatus() {
        return NATIVE_CODE.status();
    }
}
