package carousel.crypto.bouncycastle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import carousel.api.crypto.CryptoProvider;
import carousel.itest.crypto.CryptoProviderContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the provider contract on the library's Java code, as on a system without native code. */
@Tag("long")
class WithoutNativeCodeTest extends CryptoProviderContract {
    private static final BundleClassLoader COPY;
    private static final CryptoProvider PROVIDER;

    static {
        String architecture = System.getProperty("os.arch", "");
        System.setProperty("os.arch", "unknown");
        try {
            COPY = new BundleClassLoader();
            COPY.nativeStatus();
            PROVIDER = COPY.newProvider();
        } catch (Exception e) {
            throw new AssertionError(e);
        } finally {
            System.setProperty("os.arch", architecture);
        }
    }

    WithoutNativeCodeTest() {
        super(PROVIDER);
    }

    @Test
    void fallsBackToJavaCode() throws Exception {
        assertEquals("native code exists only for Linux on x86_64", COPY.nativeStatus());
        assertNotSame(BouncyCastleCryptoProvider.class, PROVIDER.getClass());
    }
}
