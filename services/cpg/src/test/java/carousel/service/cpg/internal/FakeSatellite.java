package carousel.service.cpg.internal;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.RelayListener;
import carousel.api.loop.EventLoop;
import carousel.api.service.NodeControl;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A satellite without a network: a ring of one while it is alone, else it hears and speaks by its parent's relay. */
final class FakeSatellite implements ServiceContext {
    /** Carries messages to all satellites of a node. */
    static class Carrier implements RelayListener {
        final Map<Integer, FakeSatellite> satellites = new TreeMap<>();
        BiConsumer<Integer, ByteBuffer> datagrams = (satellite, datagram) -> {};
        final List<Integer> disconnected = new ArrayList<>();

        @Override
        public void departureFailed(int satellite) {
            disconnected.add(satellite);
        }

        @Override
        public void datagramReceived(int satellite, ByteBuffer datagram) {
            datagrams.accept(satellite, datagram);
        }

        private FakeSatellite satellite(int id) {
            return Objects.requireNonNull(satellites.get(id));
        }

        @Override
        public void ringChanging(
                List<Integer> nodeIds, List<Integer> transitional, List<Integer> members, RingId ring) {
            nodeIds.forEach(id -> satellite(id).ringChanging(transitional, members, ring));
        }

        @Override
        public void delivered(List<Integer> nodeIds, int senderNodeId, ByteBuffer message) {
            nodeIds.forEach(id -> satellite(id).delivered(senderNodeId, message));
        }

        @Override
        public void ringChanged(List<Integer> nodeIds) {
            nodeIds.forEach(id -> satellite(id).ringChanged());
        }

        @Override
        public void sendQueueAvailable() {
            satellites.values().forEach(satellite -> satellite.service.sendQueueAvailable());
        }
    }

    private final int id;
    private final FakeRing.Node loop;
    final CpgService service = new CpgService(Runnable::run, new ListenerBacklog(FakeRing.HEAP_BYTES));
    private final Map<CpgMessages.GroupProcess, ByteBuffer> joins = new LinkedHashMap<>();
    private final Queue<ByteBuffer> echo = new ArrayDeque<>();
    private FakeRing.@Nullable Node parent;
    private boolean synchronised;
    private boolean processing;
    private long ringsAlone;
    int received;

    @Nullable
    NodeControl control;

    /** One without a parent. */
    FakeSatellite(int id, FakeRing.Node loop) {
        this.id = id;
        this.loop = loop;
        service.attach(this);
        loseParent();
    }

    void connect(FakeRing.Node newParent, Carrier carrier) {
        carrier.satellites.put(id, this);
        parent = newParent;
        synchronised = false;
        newParent.service.relay().admit(id, List.copyOf(joins.values()));
    }

    /** Ends a planned move. */
    void continueWith(FakeRing.Node newParent) {
        parent = newParent;
    }

    /** Its parent notices that it is gone. */
    void cut() {
        Objects.requireNonNull(parent).service.relay().dismiss(id, Reason.NODEDOWN);
        loseParent();
    }

    void loseParent() {
        parent = null;
        ringChanging(List.of(id), List.of(id), new RingId(id, ++ringsAlone));
        ringChanged();
    }

    /** A satellite repeats its own service list in the name of each ring member. */
    @Override
    public Set<Integer> servicesOf(int nodeId) {
        return Set.of(1, 2);
    }

    CpgSession join(String group, GroupListener listener) {
        return service.join(JoinRequest.of(group), listener, Runnable::run);
    }

    private void ringChanging(List<Integer> transitional, List<Integer> members, RingId ring) {
        synchronised = false;
        service.syncInit(transitional, members, ring);
        processing = true;
        if (!service.syncProcess()) {
            throw new AssertionError("nothing was refused");
        }
        processing = false;
    }

    private void delivered(int sender, ByteBuffer message) {
        received++;
        deliver(sender, copy(message, ByteBuffer.allocate(0)));
    }

    private void deliver(int sender, ByteBuffer message) {
        service.deliver(RequestHeader.function(RequestHeader.id(message)), sender, message);
    }

    private void ringChanged() {
        service.syncActivate();
        synchronised = true;
        service.synchronised();
    }

    private static ByteBuffer copy(ByteBuffer header, ByteBuffer payload) {
        return ByteBuffer.allocate(header.remaining() + payload.remaining())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(header.duplicate())
                .put(payload.duplicate())
                .flip();
    }

    @Override
    public int nodeId() {
        return id;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public boolean isSynchronised() {
        return synchronised;
    }

    @Override
    public boolean multicast(ByteBuffer header, ByteBuffer payload) {
        if (processing) {
            return true; // its parent tells the others
        }
        ByteBuffer message = copy(header, payload);
        FakeRing.Node present = parent;
        if (!synchronised || (present != null && !present.service.relay().multicast(id, message))) {
            return false;
        }
        int function = RequestHeader.function(RequestHeader.id(message));
        if (function == CpgMessages.PROCJOIN || function == CpgMessages.PROCLEAVE) {
            CpgMessages.GroupProcess process =
                    new CpgMessages.GroupProcess(CpgMessages.processId(function, message), CpgMessages.group(message));
            if (function == CpgMessages.PROCJOIN) {
                joins.put(process, message);
            } else {
                joins.remove(process);
            }
        }
        if (present == null) {
            echo.add(message);
            loop.execute(() -> deliver(id, echo.remove()));
        }
        return true;
    }

    @Override
    public NodeControl control() {
        return Objects.requireNonNull(control, "Only datagrams need the node's control.");
    }
}
