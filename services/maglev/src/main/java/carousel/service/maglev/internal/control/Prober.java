package carousel.service.maglev.internal.control;

import java.util.function.Consumer;

/** Runs health checks. */
@FunctionalInterface
interface Prober {
    /**
     * Runs one check.
     *
     * @param answer called at most once, on the loop, within the check's timeout
     */
    void ask(Probe probe, Consumer<Boolean> answer);
}
