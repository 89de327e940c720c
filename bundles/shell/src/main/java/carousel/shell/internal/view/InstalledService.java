package carousel.shell.internal.view;

/**
 * A cluster service of an installed bundle.
 *
 * @param id 0 to 63, or {@link #UNKNOWN}
 * @param name its name
 * @param description its name in the log; empty if unknown
 * @param bundle the symbolic name of its bundle
 * @param version the bundle's version
 * @param bundleId the bundle's id
 * @param registered whether its OSGi service is registered; if not, only its name and bundle are known
 */
record InstalledService(
        int id, String name, String description, String bundle, String version, long bundleId, boolean registered) {
    /** The id of a service that is not registered. */
    static final int UNKNOWN = -1;
}
