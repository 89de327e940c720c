package carousel.shell.internal.view;

/**
 * A cluster service of an installed bundle. If its OSGi service is not registered, only its name and bundle are known:
 * the id is then {@link #UNKNOWN}, and the description is empty.
 */
record InstalledService(
        int id, String name, String description, String bundle, String version, long bundleId, boolean registered) {
    /** The id of a service that is not registered. */
    static final int UNKNOWN = -1;
}
