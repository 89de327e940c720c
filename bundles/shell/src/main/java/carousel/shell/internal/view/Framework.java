package carousel.shell.internal.view;

import java.util.List;

/** The queries that commands make of the OSGi framework. */
public interface Framework {
    /** Returns the providers of all installed bundles, sorted by kind and name. */
    List<Provider> providers();

    /**
     * Returns the cluster services of all installed bundles, sorted by id and then registration order. Unregistered
     * services have no id and come last, sorted by name.
     */
    List<InstalledService> clusterServices();

    /** Returns the bundles that are not part of the distribution, sorted by id. */
    default List<DeployedBundle> deployed() {
        return List.of();
    }

    List<String> bundleNames();
}
