package carousel.os.internal;

import java.lang.ref.WeakReference;

/**
 * The superclass of every object that calls the C library. Other bundles may keep such an object after this bundle was
 * updated, for example an open watchdog. The launcher unbinds the old functions only when none is left.
 */
abstract class LibCUser {
    @SuppressWarnings("unused") // Only its reachability matters.
    private final Object token = acquireToken();

    private static synchronized Object acquireToken() {
        Object token = LibC.users.get();
        if (token == null) {
            token = new Object();
            LibC.users = new WeakReference<>(token);
        }
        return token;
    }
}
