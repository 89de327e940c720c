package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.replacement.BundleParts;
import java.util.List;
import java.util.Map;

/** Manages the cluster-deployed bundles on this node. */
interface BundleRunner {
    /** Rejects a bundle that is not allowed on this node or would not resolve. Runs none of its code. */
    void check(Deployed bundle) throws AdministrationException;

    /** Rejects the removal of a bundle without which this node could not reach its peers. */
    void checkRemoval(Deployed bundle) throws AdministrationException, InterruptedException;

    /**
     * Runs these bundles and removes all other cluster-deployed bundles.
     *
     * @return the errors, by name of the affected bundle
     */
    Map<String, String> run(List<Deployed> wanted) throws InterruptedException;

    /** Works like {@link #run}, but returns to versions that have run before, even if they provide less. */
    Map<String, String> revert(List<Deployed> wanted) throws InterruptedException;

    /** Starts the installed bundle again if it has this jar, and has failed or is stopped. Throws if it fails again. */
    void revive(Deployed bundle) throws AdministrationException, InterruptedException;

    boolean isRunning(Deployed bundle);

    /** Returns the state of a running bundle's components and services. */
    BundleParts parts(Deployed bundle) throws InterruptedException;
}
