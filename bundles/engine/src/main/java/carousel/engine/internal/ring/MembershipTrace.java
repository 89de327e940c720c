package carousel.engine.internal.ring;

import carousel.api.loop.EventLoop;
import carousel.api.node.RingDatagram;
import carousel.api.node.RingDatagram.Kind;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Records the datagrams that formed each ring, plus a few before and after. Use it on the node's event loop only. */
public final class MembershipTrace {
    static final int BEFORE = 6;
    static final int AFTER = 8;
    static final int MAX_KEPT = 2048;

    private final EventLoop loop;
    /**
     * The last few datagrams, which move to {@link #kept} if a membership change follows. Otherwise the objects are
     * reused for newer datagrams.
     */
    private final Deque<DatagramHead> recent = new ArrayDeque<>();
    /** The datagrams of past membership changes. The objects never change again, so other threads may read them. */
    private final Deque<DatagramHead> kept = new ArrayDeque<>();

    private int stillToKeep;

    /**
     * A snapshot of the retained datagrams.
     *
     * @param zero the wall-clock time at which the event loop's clock was 0
     */
    public record Snapshot(List<DatagramHead> heads, Instant zero) {
        /** Formats the datagrams. This takes milliseconds, so do not call it on the event loop. */
        public List<RingDatagram> describe() {
            return heads.stream().map(head -> head.describe(zero)).toList();
        }
    }

    MembershipTrace(EventLoop loop) {
        this.loop = loop;
    }

    /** Records a sent datagram. A target of 0 means all nodes. */
    void sent(int targetNodeId, ByteBuffer datagram) {
        record(true, targetNodeId, datagram);
    }

    void received(int sourceNodeId, ByteBuffer datagram) {
        record(false, sourceNodeId, datagram);
    }

    private void record(boolean sent, int peerNodeId, ByteBuffer datagram) {
        Kind kind = DatagramHead.kindOf(datagram);
        if (kind == null) {
            return;
        }
        DatagramHead head = recent.size() > BEFORE ? recent.removeFirst() : new DatagramHead();
        head.fill(loop.nanoTime(), sent, peerNodeId, kind, datagram);
        recent.addLast(head);
        if (kind == Kind.JOIN || kind == Kind.COMMIT) {
            stillToKeep = AFTER;
            keepRecent();
        } else if (stillToKeep > 0) {
            stillToKeep--;
            keepRecent();
        }
    }

    private void keepRecent() {
        while (!recent.isEmpty()) {
            if (kept.size() == MAX_KEPT) {
                kept.removeFirst();
            }
            kept.addLast(recent.removeFirst());
        }
    }

    public Snapshot snapshot(Instant now) {
        Instant zero = now.minusNanos(loop.nanoTime());
        return new Snapshot(List.copyOf(kept), zero);
    }
}
