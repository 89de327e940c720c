package org.bouncycastle.util.dispose;

import java.lang.ref.Cleaner;

/**
 * Frees native contexts that are no longer reachable. Replaces Bouncy Castle's class of the same name, whose two
 * threads and shutdown hook never end and would keep every deployed version of this bundle in memory. A {@link
 * Cleaner}'s thread ends once the cleaner is unreachable and has nothing left to clean.
 */
public final class DisposalDaemon {
    private static final Cleaner CLEANER = Cleaner.create();

    private DisposalDaemon() {}

    /** Registers a native context for cleanup. Called by the library. */
    public static void addDisposable(Disposable disposable) {
        CLEANER.register(disposable, disposable.getDisposeAction());
    }
}
