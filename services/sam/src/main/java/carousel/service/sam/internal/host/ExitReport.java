package carousel.service.sam.internal.host;

/**
 * What the host knows about an instance whose main process has exited.
 *
 * @param leftovers the number of its processes that were still running
 * @param lackedMemory whether the kernel has killed one of its processes for lack of memory
 * @param lackedTasks whether it has reached a task limit
 */
public record ExitReport(int leftovers, boolean lackedMemory, boolean lackedTasks) {
    public static final ExitReport NONE = new ExitReport(0, false, false);
}
