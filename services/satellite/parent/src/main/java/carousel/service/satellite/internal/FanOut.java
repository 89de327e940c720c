package carousel.service.satellite.internal;

import carousel.api.cpg.RelayListener;
import carousel.api.loop.EventLoop;
import carousel.api.totem.RingId;
import carousel.satellite.link.ChangeList;
import carousel.satellite.link.Frame;
import carousel.satellite.link.FrameCodec;
import carousel.satellite.link.LinkChannel;
import carousel.service.satellite.internal.send.SendBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends the ring's messages and changes to satellites. A message is encoded once for all receivers, and the frames of
 * one loop iteration are queued together. Use it on the event loop only.
 */
final class FanOut implements RelayListener {
    /**
     * Consecutive frames that go to the same satellites. {@code receivers} are the connections of these satellites when
     * the batch began. {@code changes} is null if one of them needs each join and leave in a frame of its own.
     */
    private record Batch(
            List<Integer> satellites,
            List<SatelliteConnection> receivers,
            ByteBuf frames,
            @Nullable ChangeList changes) {
        void add(Frame frame) {
            if (changes != null && frame instanceof Frame.Delivered change && ChangeList.canHold(change.message())) {
                changes.add(change.senderNodeId(), change.message());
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
    private @Nullable Batch batch;
    private boolean isWriteScheduled;

    /** @param connections a live view of the connections by satellite id */
    FanOut(EventLoop loop, Map<Integer, SatelliteConnection> connections, SendBudget budget) {
        this.loop = loop;
        this.connections = connections;
        this.budget = budget;
    }

    @Override
    public void ringChanging(List<Integer> satellites, List<Integer> transitional, List<Integer> members, RingId ring) {
        writeBatch(); // Start a new batch, because the current one would not reach satellites that have just connected.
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
    public void datagramReceived(int satellite, ByteBuffer datagram) {
        SatelliteConnection connection = connections.get(satellite);
        if (connection != null) {
            connection.sendDatagram(datagram);
        }
    }

    private void enqueue(List<Integer> satellites, Frame frame) {
        Batch open = batch;
        if (open == null || open.isFull() || !open.isFor(satellites)) {
            writeBatch();
            open = newBatch(satellites, frame);
            batch = open;
        }
        open.add(frame);
        if (!isWriteScheduled) {
            isWriteScheduled = true;
            loop.execute(() -> {
                isWriteScheduled = false;
                writeBatch();
            });
        }
    }

    private Batch newBatch(List<Integer> satellites, Frame first) {
        List<SatelliteConnection> receivers = new ArrayList<>(satellites.size());
        boolean allAcceptChangeLists = true;
        for (Integer satellite : satellites) {
            SatelliteConnection connection = connections.get(satellite);
            if (connection != null) {
                receivers.add(connection);
                allAcceptChangeLists &= connection.acceptsChangeLists();
            }
        }
        ByteBuf frames = FrameCodec.newBuffer(ByteBufAllocator.DEFAULT, first);
        return new Batch(satellites, receivers, frames, allAcceptChangeLists ? new ChangeList(frames) : null);
    }

    private void writeBatch() {
        Batch full = batch;
        if (full != null) {
            batch = null;
            ByteBuf shared = budget.copy(full.frames);
            full.frames.release();
            full.receivers.forEach(connection -> connection.write(shared));
            shared.release();
        }
    }

    @Override
    public void sendQueueAvailable() {
        List.copyOf(connections.values()).forEach(SatelliteConnection::sendQueued);
    }
}
