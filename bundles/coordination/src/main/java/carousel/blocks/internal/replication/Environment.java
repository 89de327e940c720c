package carousel.blocks.internal.replication;

import java.util.concurrent.Executor;

/** The threads, clocks, randomness and memory of a replica. A simulation replaces them. */
public interface Environment {
    /** Returns an executor that runs tasks one at a time and in order. It holds no thread while it is idle. */
    Executor newSerialExecutor(String name);

    /**
     * Returns whether the executors are real threads, which may wait briefly or do each other's work to save CPU time. A
     * simulation pauses and orders the executors itself.
     */
    default boolean hasRealThreads() {
        return false;
    }

    /** Runs a task after a delay. The task must not block. */
    void schedule(long delayMillis, Runnable task);

    /** Returns a monotonic time. It counts a suspend of the host, because leases are measured with it. */
    long monotonicMillis();

    /** Returns the time since 1970. */
    long wallClockMillis();

    /** Returns a positive number that no other call returns, on any member. */
    long uniqueNumber();

    /** Returns the size of the heap, from which the limits of the log and the queues are derived. */
    long heapBytes();
}
