package carousel.ipc.internal.cpg;

import carousel.ipc.internal.message.MappingLimit;

/**
 * Limits the total number of zero-copy buffers that clients may share with the node. The kernel limits the memory
 * mappings of a process, and a JVM that reaches the limit terminates. Use it on the event loop only.
 */
final class MappingQuota {
    private final int maxMappings;
    private int taken;

    MappingQuota(int maxMappings) {
        this.maxMappings = maxMappings;
    }

    /** Creates a quota of a quarter of {@code vm.max_map_count}. */
    static MappingQuota ofSystem() {
        return new MappingQuota(MappingLimit.read() / 4);
    }

    int maxMappings() {
        return maxMappings;
    }

    /** Reserves one mapping. Returns false if none is left. */
    boolean tryAcquire() {
        if (taken == maxMappings) {
            return false;
        }
        taken++;
        return true;
    }

    void release(int count) {
        taken -= count;
    }
}
