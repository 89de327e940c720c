package carousel.api.internal.os;

import carousel.api.internal.os.SharedMemory.Region;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Reuses regions of {@linkplain SharedMemory#allocate private memory}. A new region costs two system calls and a page
 * fault for each page, so the pool keeps released regions up to a limit. It unmaps a region that has been unused for
 * one to two seconds.
 *
 * <p>Any thread may call {@link #release}. Call the other methods on the event loop. The pool has no lock, so the loop
 * never waits for a thread of lower priority.
 */
public final class RegionPool implements AutoCloseable {
    private static final long TRIM_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Maps private memory. */
    @ConsumerType
    public interface Allocator {
        /** Maps a region, as {@link SharedMemory#allocate} does. */
        Region allocate(int sizeBytes) throws IOException;
    }

    /** A released region. The thread that removes it from {@link #spares} owns the region. */
    private static final class Spare {
        private final Region region;
        private final int sizeBytes;
        private final long releasedInInterval;

        Spare(Region region, long interval) {
            this.region = region;
            sizeBytes = region.bytes().capacity();
            releasedInInterval = interval;
        }
    }

    private final Allocator allocator;
    private final LoopTimer trimTimer;

    /** The most recently released region is first, because it is probably still in the CPU cache. */
    private final Deque<Spare> spares = new ConcurrentLinkedDeque<>();

    private final AtomicLong spareBytes = new AtomicLong();
    private final AtomicLong mappedBytes = new AtomicLong();

    /** The number of times that the trim timer has fired. */
    private final AtomicLong interval = new AtomicLong();

    private volatile long maxSpareBytes;

    /**
     * Creates an empty pool.
     *
     * @param maxSpareBytes the total size of the released regions that are kept for reuse
     */
    public RegionPool(Allocator allocator, long maxSpareBytes, EventLoop loop) {
        this.allocator = allocator;
        this.maxSpareBytes = maxSpareBytes;
        trimTimer = loop.newTimer(this::trim);
    }

    /**
     * Returns a region with undefined content, position and limit. Its size is rounded up to a power of two, so that
     * regions can be reused.
     *
     * @param minBytes from 1 to 2<sup>30</sup>
     * @throws IOException when the operating system has no memory
     */
    public Region take(int minBytes) throws IOException {
        int sizeBytes = Integer.highestOneBit(2 * minBytes - 1);
        for (Spare spare : spares) {
            if (spare.sizeBytes == sizeBytes && spares.removeFirstOccurrence(spare)) {
                spareBytes.addAndGet(-sizeBytes);
                return spare.region;
            }
        }
        Region region = allocator.allocate(sizeBytes);
        mappedBytes.addAndGet(sizeBytes);
        if (!trimTimer.isRunning()) {
            scheduleTrim();
        }
        return region;
    }

    /** Returns a region to the pool. The caller must not access it again, because it may be unmapped. */
    public void release(Region region) {
        Spare spare = new Spare(region, interval.get());
        spares.addFirst(spare);
        spareBytes.addAndGet(spare.sizeBytes);
        unmapExcess();
    }

    private void unmapExcess() {
        while (spareBytes.get() > maxSpareBytes) {
            Spare oldest = spares.pollLast();
            if (oldest == null) {
                return; // another thread has removed the last one, and has not counted it yet
            }
            unmap(oldest);
        }
    }

    private void trim() {
        long ended = interval.getAndIncrement();
        for (Spare oldest = spares.peekLast();
                oldest != null && oldest.releasedInInterval < ended;
                oldest = spares.peekLast()) {
            if (spares.removeLastOccurrence(oldest)) {
                unmap(oldest);
            }
        }
        scheduleTrim();
    }

    /** The timer also runs while all regions are in use, because other threads that release them cannot start it. */
    private void scheduleTrim() {
        if (mappedBytes.get() > 0 && maxSpareBytes > 0) {
            trimTimer.start(TRIM_INTERVAL_NANOS);
        }
    }

    private void unmap(Spare spare) {
        spareBytes.addAndGet(-spare.sizeBytes);
        mappedBytes.addAndGet(-spare.sizeBytes);
        spare.region.close();
    }

    /** Unmaps the spare regions. Regions that are still in use are unmapped when they are released. */
    @Override
    public void close() {
        maxSpareBytes = 0;
        trimTimer.cancel();
        unmapExcess();
    }
}
