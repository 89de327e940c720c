package carousel.api.config;

/**
 * The section {@code system} of corosync.conf (config reference 4.7). These settings cannot change at run time. For the
 * state directory, see {@link ClusterConfiguration#stateDirectory}.
 *
 * @param ipcType {@code qb_ipc_type}, default native
 * @param roundRobinScheduling {@code sched_rr}, default yes
 * @param priority {@code priority}, used only without round-robin scheduling. It is {@link #MAX_PRIORITY} (the
 *     default), {@link #MIN_PRIORITY} or a nice(1) value, where lower values mean higher priority
 * @param moveToRootCgroup {@code move_to_root_cgroup}, default auto
 * @param allowKnetHandleFallback {@code allow_knet_handle_fallback}, default no
 */
public record SystemConfiguration(
        IpcType ipcType,
        boolean roundRobinScheduling,
        int priority,
        MoveToRootCgroup moveToRootCgroup,
        boolean allowKnetHandleFallback) {

    /** The value of {@link #priority} for {@code priority: max}, which selects the lowest nice value. */
    public static final int MAX_PRIORITY = Integer.MIN_VALUE;

    /** The value of {@link #priority} for {@code priority: min}, which selects the highest nice value. */
    public static final int MIN_PRIORITY = Integer.MAX_VALUE;

    /** The IPC mechanism for local clients. */
    public enum IpcType {
        /** The platform's default, which is shared memory on Linux. */
        NATIVE,
        /** Shared memory. */
        SHM,
        /** Sockets. */
        SOCKET
    }

    /** Specifies when the process moves to the root control group. */
    public enum MoveToRootCgroup {
        /** The process always moves to the root control group. */
        YES,
        /** The process stays in its control group. */
        NO,
        /** The process moves to the root control group only if it cannot get real-time scheduling otherwise. */
        AUTO
    }

    /** Returns Corosync's defaults. */
    public static SystemConfiguration defaults() {
        return new SystemConfiguration(IpcType.NATIVE, true, MAX_PRIORITY, MoveToRootCgroup.AUTO, false);
    }
}
