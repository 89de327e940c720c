package carousel.api.sam;

/**
 * The limits of one instance of a supervised application, including all its child processes. They take effect only
 * where the node can create cgroups with the controllers {@code memory} and {@code pids}.
 *
 * @param memoryBytes the maximum memory, at least 1 MiB; 0 for no limit
 * @param tasks the maximum number of processes and threads; 0 for a share of the node's own limit
 */
public record ResourceLimits(long memoryBytes, int tasks) {
    /** No limits of the application's own. */
    public static final ResourceLimits NONE = new ResourceLimits(0, 0);
}
