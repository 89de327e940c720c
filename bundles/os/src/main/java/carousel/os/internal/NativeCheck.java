package carousel.os.internal;

/** Lets {@code carousel check} load this bundle's native code without a framework. */
public final class NativeCheck {
    private NativeCheck() {}

    /**
     * Loads JNA's library and binds the functions of the C library.
     *
     * @throws LinkageError if this host or JVM cannot run them
     */
    public static void ensureAvailability() {
        LibC.load();
    }
}
