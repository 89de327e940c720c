package carousel.satellite.internal;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The satellite's part of a planned move, whose frames {@link Frame} shows. The satellite changes its connection only
 * when both parents have reported the ring's mark. If either connection fails after the old parent may have sent that
 * mark, the satellite loses its parent, so that its clients learn of the gap. Use it on the event loop only.
 */
final class PlannedMove implements ParentLink.Listener {
    private enum Step {
        /** The old parent has yet to respond to requests. */
        SETTLING,

        /** The old parent has the satellite's last frame, and decides whether to send the mark. */
        PAUSED,

        /** The old parent has sent its last message. */
        ENDED
    }

    private static final class Move {
        final LinkChannel next;
        final Frame.ParentHello hello;
        Step step = Step.SETTLING;
        boolean hasNextBegun;

        @Nullable
        LoopTimer timeout;

        Move(LinkChannel next, Frame.ParentHello hello) {
            this.next = next;
            this.hello = hello;
        }
    }

    private final EventLoop loop;
    private final ParentLink parent;
    private final BiConsumer<LinkChannel, Frame.ParentHello> onMoved;

    /** The standby connections that parents have offered, the latest last. */
    private final Map<LinkChannel, Frame.ParentHello> offers = new LinkedHashMap<>();

    private @Nullable Move move;

    /** @param onMoved makes a standby connection the active one */
    PlannedMove(EventLoop loop, ParentLink parent, BiConsumer<LinkChannel, Frame.ParentHello> onMoved) {
        this.loop = loop;
        this.parent = parent;
        this.onMoved = onMoved;
    }

    void offered(LinkChannel standby, Frame.ParentHello hello) {
        offers.put(standby, hello);
    }

    /** Returns whether the satellite is moving to this standby connection. */
    boolean isNext(LinkChannel standby) {
        return move != null && move.next.equals(standby);
    }

    /** Handles a frame from the present parent, and passes it on unless it concerns a move. */
    void receivedFromParent(LinkChannel from, Frame frame) {
        Move present = move;
        boolean isPaused = present != null && present.step == Step.PAUSED;
        switch (frame) {
            case Frame.Move request when present == null -> begin(from, request.parentId());
            case Frame.Stay _ when isPaused -> stay();
            case Frame.Moved _ when present != null && isPaused -> ended(present, from);
            case Frame.Move _, Frame.Stay _, Frame.Moved _ -> from.close("it sent the frames of a move out of order");
            default -> parent.received(frame);
        }
        respondIfSettled(from);
    }

    private void respondIfSettled(LinkChannel from) {
        Move present = move;
        if (present != null && present.step == Step.SETTLING && parent.isSettled()) {
            boolean isPossible = present.next.isOpen();
            from.send(isPossible ? new Frame.Move(present.hello.parentId()) : new Frame.Stay());
            present.step = Step.PAUSED;
            if (!isPossible) {
                stay();
            }
        }
    }

    private void begin(LinkChannel from, int parentId) {
        offers.forEach((standby, hello) -> {
            if (hello.parentId() == parentId) {
                move = new Move(standby, hello);
            }
        });
        if (move == null) {
            from.send(new Frame.Stay());
        } else {
            parent.pause();
        }
    }

    private void stay() {
        abandon();
        parent.resume();
    }

    private void ended(Move present, LinkChannel from) {
        present.step = Step.ENDED;
        if (!finishIfReady(present)) { // A new parent that a partition has cut off may never see the mark.
            LoopTimer timeout = loop.newTimer(() -> parent.disconnect("the next parent has not taken over"));
            timeout.start(present.next.isOpen() ? TimeUnit.MILLISECONDS.toNanos(from.idleTimeoutMillis()) : 0);
            present.timeout = timeout;
        }
    }

    /** Handles {@link Frame.Moved} on the connection for which {@link #isNext} is true. */
    void nextHasBegun() {
        if (move != null) {
            move.hasNextBegun = true;
            var _ = finishIfReady(move);
        }
    }

    private boolean finishIfReady(Move present) {
        boolean isReady = present.step == Step.ENDED && present.hasNextBegun && present.next.isOpen();
        if (isReady) {
            end(present);
            offers.remove(present.next);
            onMoved.accept(present.next, present.hello);
        }
        return isReady;
    }

    void standbyClosed(LinkChannel standby) {
        offers.remove(standby);
        if (move != null && isNext(standby) && move.step == Step.ENDED) {
            parent.disconnect("the connection to the next parent failed during the move");
        }
    }

    @Override
    public void parentDisconnected() {
        abandon();
    }

    private void abandon() {
        Move present = move;
        if (present != null) {
            end(present);
            if (present.hasNextBegun) { // That parent must report that the satellite's processes have left.
                present.next.reject("the satellite could not complete its move");
            }
        }
    }

    private void end(Move present) {
        move = null;
        if (present.timeout != null) {
            present.timeout.cancel();
        }
    }
}
