package carousel.itest.verify;

import java.security.Provider;
import java.security.SecureRandomSpi;
import java.security.Security;
import java.util.function.Supplier;

/**
 * A random source that returns preset bytes. Crypto models take their salts from a {@link java.security.SecureRandom},
 * so a model created while this is the preferred provider can reproduce a recorded packet.
 */
final class PresetRandom extends Provider {
    private static final long serialVersionUID = 1L;

    private static final String NAME = "CarouselRecordedSalts";

    private static byte[] next = new byte[0];

    private PresetRandom() {
        super(NAME, "1", "gives recorded salts");
        putService(new Service(this, "SecureRandom", NAME, Source.class.getName(), null, null));
    }

    /** Creates an object whose random source returns the preset bytes. */
    static synchronized <T> T make(Supplier<T> maker) {
        Security.insertProviderAt(new PresetRandom(), 1);
        try {
            return maker.get();
        } finally {
            Security.removeProvider(NAME);
        }
    }

    /** Sets the bytes that every later request returns. */
    static void preset(byte[] bytes) {
        next = bytes.clone();
    }

    /** Made by the security framework. */
    public static final class Source extends SecureRandomSpi {
        private static final long serialVersionUID = 1L;

        /** A source. */
        public Source() {}

        @Override
        protected void engineSetSeed(byte[] seed) {}

        @Override
        protected void engineNextBytes(byte[] bytes) {
            System.arraycopy(next, 0, bytes, 0, Math.min(next.length, bytes.length));
        }

        @Override
        protected byte[] engineGenerateSeed(int count) {
            byte[] seed = new byte[count];
            engineNextBytes(seed);
            return seed;
        }
    }
}
