package carousel.service.maglev.internal.control;

import java.util.function.Consumer;

/** Runs health checks. */
@FunctionalInterface
interface Prober {
    /** Runs one check. Calls back at most once, on the event loop, within the check's timeout. */
    void check(Probe probe, Consumer<Boolean> callback);
}
