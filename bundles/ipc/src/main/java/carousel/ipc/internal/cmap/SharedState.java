package carousel.ipc.internal.cmap;

import carousel.api.cmap.Cmap;
import carousel.ipc.internal.message.ClientQuota;

/** The state and the limits that all cmap connections of a node share. */
record SharedState(Iterations iterations, ClientQuota iterationQuota, ClientQuota trackerQuota, TrackerEvents events) {
    static final int OWN_ITERATIONS = 4;
    static final int OWN_TRACKERS = 8;
    static final int HEAP_BYTES_PER_ITERATION = 16 << 10;
    static final int HEAP_BYTES_PER_TRACKER = 8 << 10;

    static SharedState of(Cmap cmap, long heapBytes) {
        return new SharedState(
                new Iterations(cmap, heapBytes),
                new ClientQuota(
                        "open cmap iterations",
                        OWN_ITERATIONS,
                        heapBytes / HEAP_BYTES_PER_ITERATION,
                        "Make the client call cmap_iter_finalize"),
                new ClientQuota(
                        "cmap trackers",
                        OWN_TRACKERS,
                        heapBytes / HEAP_BYTES_PER_TRACKER,
                        "Make the client call cmap_track_delete or track a prefix"),
                new TrackerEvents(heapBytes));
    }
}
