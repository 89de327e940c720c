package carousel.satellite.internal;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapEvent.Kind;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.totem.TotemListener;
import carousel.api.totem.RingId;
import carousel.itest.doubles.ManualLoop;
import carousel.satellite.link.Call;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.Result;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A parent that has only a cmap. Like a real one, it sends events and responses in no common order. */
final class ParentWithKeys implements LinkChannel.Listener {
    static final TotemListener NO_SERVICES = (TotemListener) Proxy.newProxyInstance(
            TotemListener.class.getClassLoader(),
            new Class<?>[] {TotemListener.class},
            (self, method, arguments) -> null);

    final NavigableMap<String, CmapValue> keys = new TreeMap<>();
    int maxEntries = Integer.MAX_VALUE;
    boolean isFailing;

    private final int id;
    private final List<Call.Track> tracks = new ArrayList<>();
    private final Queue<Frame.Request> requests = new ArrayDeque<>();
    private final Queue<Frame> responses = new ArrayDeque<>();
    private final Queue<Frame> events = new ArrayDeque<>();
    private EmbeddedChannel satelliteEnd = new EmbeddedChannel();
    private EmbeddedChannel parentEnd = new EmbeddedChannel();
    private ParentLink satellite = new ParentLink();

    ParentWithKeys(int id) {
        this.id = id;
    }

    void connect(ParentLink next) {
        satellite = next;
        List.of(tracks, requests, responses, events).forEach(lost -> lost.clear());
        satelliteEnd = new EmbeddedChannel();
        parentEnd = new EmbeddedChannel();
        LinkChannel.of(parentEnd, new ChannelInboundHandlerAdapter(), 1 << 20, this);
        ParentAcceptor acceptor =
                new ParentAcceptor(new ManualLoop(), next, new ParentAcceptor.Identity("cluster", 1001, "edge"));
        next.replaceWith(
                LinkChannel.of(satelliteEnd, new ChannelInboundHandlerAdapter(), 1 << 20, acceptor),
                new Frame.ParentHello(Frame.PARENT_VERSION, "cluster", id, 1001, true, new RingId(id, 4), List.of(id)));
    }

    void set(String key, @Nullable String text) {
        put(key, text == null ? null : CmapValue.of(text));
    }

    private void put(String key, @Nullable CmapValue value) {
        CmapValue before = value == null ? keys.remove(key) : keys.put(key, value);
        Kind kind = value == null ? Kind.DELETE : before == null ? Kind.ADD : Kind.MODIFY;
        for (Call.Track track : tracks) {
            if (!Objects.equals(before, value)
                    && (track.kinds() & kind.number()) != 0
                    && (track.isPrefix() ? key.startsWith(track.key()) : key.equals(track.key()))) {
                events.add(new Frame.MapChange(track.track(), new CmapEvent(kind, key, value, before)));
            }
        }
    }

    /** Handles requests and sends frames until nothing is left. */
    void serve() {
        handleRequests();
        while (satellite.parentId() == id && !(responses.isEmpty() && events.isEmpty())) {
            satellite.received(responses.isEmpty() ? events.remove() : responses.remove());
            handleRequests();
        }
    }

    /** Handles the requests, or sends one frame. */
    void step(Random random) {
        Queue<Frame> frames = random.nextBoolean() ? responses : events;
        if (frames.isEmpty()) {
            handleRequests();
        } else {
            satellite.received(frames.remove());
        }
    }

    void handleRequests() {
        satelliteEnd.runPendingTasks();
        for (ByteBuf bytes = satelliteEnd.readOutbound(); bytes != null; bytes = satelliteEnd.readOutbound()) {
            parentEnd.writeInbound(bytes);
        }
        for (Frame.Request request = requests.poll(); request != null; request = requests.poll()) {
            responses.add(new Frame.Response(request.number(), perform(request.call())));
        }
    }

    private Result perform(Call call) {
        if (isFailing) {
            return new Result.Failed(CorosyncStatus.LIBRARY, "The node is not running.");
        }
        if (call instanceof Call.Get get) {
            CmapValue value = keys.get(get.key());
            return value == null ? new Result.Failed(CorosyncStatus.NOT_EXIST, "") : new Result.Value(value);
        }
        if (call instanceof Call.Entries entries) {
            NavigableMap<String, CmapValue> found =
                    new TreeMap<>(keys.subMap(entries.prefix(), entries.prefix() + "~"));
            return found.size() > maxEntries ? new Result.Failed(CorosyncStatus.TOO_BIG, "") : new Result.Keys(found);
        }
        if (call instanceof Call.Put put) {
            put(put.key(), put.value());
        } else if (call instanceof Call.Adjust adjust && keys.get(adjust.key()) instanceof CmapValue.IntegerValue old) {
            put(adjust.key(), CmapValue.unsigned32(old.number() + adjust.step()));
        } else if (call instanceof Call.Track track) {
            tracks.add(track);
        }
        return new Result.Done();
    }

    @Override
    public void received(LinkChannel channel, Frame frame) {
        if (frame instanceof Frame.Request request) {
            requests.add(request);
        }
    }

    @Override
    public void authenticated(LinkChannel channel) {}

    @Override
    public void writable(LinkChannel channel) {}

    @Override
    public void closed(LinkChannel channel, String reason) {}
}
