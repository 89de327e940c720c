package carousel.itest.fuzz;

import java.util.Locale;

/** The targets of {@code carousel fuzz knet}. */
enum KnetTarget {
    /** Unencrypted datagrams. */
    CLEAR(ClearTarget.class),
    /** Datagrams that pass the HMAC check. */
    SEALED(SealedTarget.class),
    /** Sequences of nearly right packets. */
    SEQUENCE(SequenceTarget.class),
    /** The crypto models alone. */
    CRYPTO(CryptoTarget.class),
    /** The decoders alone. */
    DECOMPRESSOR(DecompressorTarget.class);

    private final Class<?> entry;

    KnetTarget(Class<?> entry) {
        this.entry = entry;
    }

    /** The class with the method that Jazzer calls. */
    Class<?> entry() {
        return entry;
    }

    /** Returns the name used on the command line and for directories. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** One input, as the fuzzer would run it. */
    void run(byte[] input) {
        switch (this) {
            case CLEAR -> ClearTarget.fuzzerTestOneInput(input);
            case SEALED -> SealedTarget.fuzzerTestOneInput(input);
            case SEQUENCE -> SequenceTarget.fuzzerTestOneInput(input);
            case CRYPTO -> CryptoTarget.fuzzerTestOneInput(input);
            case DECOMPRESSOR -> DecompressorTarget.fuzzerTestOneInput(input);
        }
    }
}
