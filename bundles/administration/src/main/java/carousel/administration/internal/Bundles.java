package carousel.administration.internal;

import carousel.administration.internal.Entry.Deployed;
import java.util.List;
import java.util.Map;

/** The bundles that the cluster has deployed on this node. */
interface Bundles {
    /** Refuses a bundle that may not run here or would not resolve. Runs none of its code. */
    void check(Deployed bundle) throws Refusal;

    /**
     * Runs these and removes all others.
     *
     * @return what went wrong, by the name of the bundle that suffers from it
     */
    Map<String, String> run(List<Deployed> wanted) throws InterruptedException;

    boolean isRunning(Deployed bundle);
}
