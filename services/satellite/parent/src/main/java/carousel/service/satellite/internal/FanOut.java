package carousel.service.satellite.internal;

import carousel.api.cpg.GroupChange.Reason;
import carousel.api.internal.cpg.RelayListener;
import carousel.api.loop.EventLoop;
import carousel.api.totem.RingId;
import carousel.satellite.link.ChangeList;
import carousel.satellite.link.Frame;
import carousel.satellite.link.FrameCodec;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.MessageList;
import carousel.service.satellite.internal.send.SendBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the ring's messages and changes to satellites. A message is encoded once for all receivers, and the frames of
 * one loop iteration are queued together. Use it on the event loop only.
 */
final class FanOut implements RelayListener {
    /** Consecutive frames that go to the same satellites. */
    private static final class Batch {
        final List<Integer> satellites;
        final ByteBuf frames;

        /** The connections of the satellites when the batch began. */
        final List<SatelliteConnection> receivers;

        final ChangeList changes;
        final MessageList messages;
        boolean isOpen = true;

        Batch(List<Integer> satellites, ByteBuf frames) {
            this.satellites = satellites;
            this.frames = frames;
            receivers = new ArrayList<>(satellites.size());
            changes = new ChangeList(frames);
            messages = new MessageList(frames);
        }

        void add(Frame frame) {
            if (frame instanceof Frame.Delivered change && ChangeList.canHold(change.message())) {
                changes.add(change.senderNodeId(), change.message());
            } else if (frame instanceof Frame.Delivered sent && MessageList.canHold(sent.message())) {
                messages.add(sent.senderNodeId(), sent.message());
            } else {
                FrameCodec.append(frames, frame);
            }
        }

        boolean isFull() {
            return frames.readableBytes() >= LinkChannel.RECORD_BYTES;
        }

        boolean isFor(List<Integer> others) {
            return satellites.equals(others); // This is fast, because both lists are usually the same instance.
        }
    }

    private final EventLoop loop;
    private final Map<Integer, SatelliteConnection> connections;
    private final SendBudget budget;
    private final IntPredicate arrivals;

    /** The batches that have not been written. No satellite is in two of them, so their order does not matter. */
    private final Set<Batch> open = new LinkedHashSet<>();

    /** Each satellite's last batch in this iteration of the loop. */
    private final Map<Integer, Batch> lastBatches = new HashMap<>();

    private boolean isWriteScheduled;

    /**
     * @param connections a live view of the connections by satellite id
     * @param arrivals adds the connection of a satellite that has moved here, or returns false if there is none
     */
    FanOut(EventLoop loop, Map<Integer, SatelliteConnection> connections, SendBudget budget, IntPredicate arrivals) {
        this.arrivals = arrivals;
        this.loop = loop;
        this.connections = connections;
        this.budget = budget;
    }

    @Override
    public void ringChanging(List<Integer> satellites, List<Integer> transitional, List<Integer> members, RingId ring) {
        // Start a new batch, because the current one would not reach satellites that have just connected.
        satellites.forEach(satellite -> write(lastBatches.get(satellite)));
        enqueue(satellites, new Frame.Ring(transitional, members, ring));
    }

    @Override
    public void delivered(List<Integer> satellites, int senderNodeId, ByteBuffer message) {
        enqueue(satellites, new Frame.Delivered(senderNodeId, message));
    }

    @Override
    public void ringChanged(List<Integer> satellites) {
        enqueue(satellites, new Frame.RingDone());
    }

    @Override
    public void departed(List<Integer> satellites) {
        List<Integer> present = new ArrayList<>();
        for (int id : satellites) {
            SatelliteConnection connection = connections.get(id);
            if (connection != null && connection.depart()) {
                present.add(id);
            }
        }
        enqueue(present, new Frame.Moved());
    }

    @Override
    public void departureFailed(int satellite) {
        SatelliteConnection connection = connections.get(satellite);
        if (connection != null) {
            connection.close(
                    Reason.NODEDOWN, "a failure in the ring has interrupted its move, or given it another parent");
        }
    }

    @Override
    public boolean arrived(int satellite) {
        write(lastBatches.get(satellite)); // Such a batch would not reach the new connection.
        return arrivals.test(satellite);
    }

    @Override
    public void datagramReceived(int satellite, ByteBuffer datagram) {
        SatelliteConnection connection = connections.get(satellite);
        if (connection != null) {
            connection.sendDatagram(datagram);
        }
    }

    private void enqueue(List<Integer> satellites, Frame frame) {
        if (satellites.isEmpty()) {
            return;
        }
        Batch batch = lastBatches.get(satellites.get(0));
        if (batch == null || !batch.isOpen || batch.isFull() || !batch.isFor(satellites)) {
            batch = newBatch(satellites, frame);
        }
        batch.add(frame);
        if (!isWriteScheduled) {
            isWriteScheduled = true;
            loop.execute(() -> {
                isWriteScheduled = false;
                List.copyOf(open).forEach(this::write);
                lastBatches.clear();
            });
        }
    }

    /** Opens a batch, and writes the earlier batches of its satellites. Those of other satellites stay open. */
    private Batch newBatch(List<Integer> satellites, Frame first) {
        Batch batch = new Batch(satellites, FrameCodec.newBuffer(ByteBufAllocator.DEFAULT, first));
        for (Integer satellite : satellites) {
            write(lastBatches.put(satellite, batch));
            SatelliteConnection connection = connections.get(satellite);
            if (connection != null) {
                batch.receivers.add(connection);
            }
        }
        open.add(batch);
        return batch;
    }

    private void write(@Nullable Batch batch) {
        if (batch != null && batch.isOpen) {
            batch.isOpen = false;
            open.remove(batch);
            ByteBuf shared = budget.copy(batch.frames);
            batch.frames.release();
            batch.receivers.forEach(connection -> connection.write(shared));
            shared.release();
        }
    }

    @Override
    public void sendQueueAvailable() {
        List.copyOf(connections.values()).forEach(SatelliteConnection::sendQueued);
    }
}
