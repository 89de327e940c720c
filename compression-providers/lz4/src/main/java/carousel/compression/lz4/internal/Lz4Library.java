package carousel.compression.lz4.internal;

import carousel.api.internal.SubsystemLog;
import net.jpountz.lz4.LZ4Factory;
import org.slf4j.Logger;

/** Selects the implementation of lz4-java: native code if it is available for this platform, otherwise Java. */
record Lz4Library(LZ4Factory factory, boolean isNative) {
    private static final Logger LOGGER = SubsystemLog.of("KNET");

    /**
     * Returns the fastest implementation. {@code LZ4Factory.fastestInstance()} is not used, because it never selects
     * native code outside the system class loader.
     */
    static Lz4Library fastest() {
        try {
            return new Lz4Library(LZ4Factory.nativeInstance(), true);
        } catch (LinkageError | AssertionError e) { // The library reports some load failures as AssertionError.
            LOGGER.warn(
                    "compress: Cannot load the native lz4 library, so lz4 and lz4hc use Java code: {}", e.toString());
            return inJava();
        }
    }

    /** Returns the Java implementation, for platforms without the native library. */
    static Lz4Library inJava() {
        return new Lz4Library(LZ4Factory.fastestJavaInstance(), false);
    }
}
