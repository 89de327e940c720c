package carousel.engine.internal;

import carousel.api.loop.EventLoop;
import carousel.api.node.RingDatagram;
import carousel.api.node.RingDatagram.Kind;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Keeps the datagrams by which rings were formed, with a few before and after each time. For the node's loop. */
final class MembershipTrace {
    static final int BEFORE = 6;
    static final int AFTER = 8;
    static final int MAX_KEPT = 2048;

    private final EventLoop loop;
    /** Written over while the ring stands. */
    private final Deque<DatagramHead> recent = new ArrayDeque<>();
    /** Never written to again, so that other threads may read them. */
    private final Deque<DatagramHead> kept = new ArrayDeque<>();

    private int stillToKeep;

    /**
     * What was kept at one moment.
     *
     * @param zero when the loop's clock showed 0
     */
    record Snapshot(List<DatagramHead> heads, Instant zero) {
        /** Takes milliseconds: not for the loop. */
        List<RingDatagram> describe() {
            return heads.stream().map(head -> head.describe(zero)).toList();
        }
    }

    MembershipTrace(EventLoop loop) {
        this.loop = loop;
    }

    /** @param targetNodeId 0 for all */
    void sent(int targetNodeId, ByteBuffer datagram) {
        note(true, targetNodeId, datagram);
    }

    void received(int sourceNodeId, ByteBuffer datagram) {
        note(false, sourceNodeId, datagram);
    }

    private void note(boolean sent, int peerNodeId, ByteBuffer datagram) {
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

    Snapshot snapshot(Instant now) {
        Instant zero = now.minusNanos(loop.nanoTime());
        return new Snapshot(List.copyOf(kept), zero);
    }
}
