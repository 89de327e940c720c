package carousel.benchmarks.group;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;

/** Processes the messages that a member receives. A message begins with its kind, sender and send time. */
final class Inbox {
    static final int HEADER_BYTES = 2 + Long.BYTES;

    static final byte HELLO = 0;
    static final byte COUNTED = 1;
    static final byte TIMED = 2;
    static final byte LAST = 3;

    /**
     * What came until every member had sent its last message.
     *
     * @param order a hash that is the same at members who heard the same in the same order
     * @param latencyNanos of the timed messages of the other members
     */
    record Run(long messages, long order, long endNanos, long[] latencyNanos) {}

    final CountDownLatch allJoined = new CountDownLatch(1);
    final BlockingQueue<Long> helloNanos = new LinkedBlockingQueue<>();
    final BlockingQueue<Run> runs = new LinkedBlockingQueue<>();

    /** Has a permit for each counted message of this member that came back. */
    final Semaphore returned = new Semaphore(0);

    private final int self;
    private LongStream.Builder latencyNanos = LongStream.builder();
    private long messages;
    private long order;
    private int finished;

    Inbox(int self) {
        this.self = self;
    }

    /** Makes a message of this member. All processes of a Linux machine have the same {@code nanoTime}. */
    byte[] message(byte kind, int bytes) {
        return ByteBuffer.allocate(bytes)
                .put(kind)
                .put((byte) self)
                .putLong(System.nanoTime())
                .array();
    }

    void members(int count) {
        if (count == Group.ADDRESSES.size()) {
            allJoined.countDown();
        }
    }

    synchronized void delivered(ByteBuffer message) {
        byte kind = message.get();
        boolean own = message.get() == self;
        long sentNanos = message.order(ByteOrder.BIG_ENDIAN).getLong();
        if (kind == HELLO) {
            helloNanos.add(System.nanoTime());
        } else if (kind == LAST) {
            memberFinished();
        } else {
            messages++;
            order = 31 * order + sentNanos;
            if (kind == COUNTED && own) {
                returned.release();
            } else if (kind == TIMED && !own) {
                latencyNanos.add(System.nanoTime() - sentNanos);
            }
        }
    }

    private void memberFinished() {
        if (++finished == Group.ADDRESSES.size()) {
            runs.add(new Run(
                    messages, order, System.nanoTime(), latencyNanos.build().toArray()));
            latencyNanos = LongStream.builder();
            messages = 0;
            order = 0;
            finished = 0;
        }
    }
}
