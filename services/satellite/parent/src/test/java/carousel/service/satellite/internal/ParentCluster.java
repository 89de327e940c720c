package carousel.service.satellite.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.AccessRules;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.config.SystemConfiguration;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.cpg.RelayListener;
import carousel.api.knet.KnetSettings;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingId;
import carousel.api.totem.TotemSettings;
import carousel.common.log.Futures;
import carousel.itest.doubles.FakeNode;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.PartialRelay;
import carousel.itest.doubles.SimulatedGroup;
import carousel.satellite.link.Frame;
import carousel.satellite.link.FrameCodec;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.LinkSecurity.Standing;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import javax.net.ssl.SSLHandshakeException;

/** Real parents in one ring, in simulated time. Their satellites stand in for release 0.8.0, over a faulty network. */
final class ParentCluster {
    static final int FIRST = 1001;

    private static final int STEP_MILLIS = 50;
    private static final int PARENT_HELLO = 1;
    private static final int REPLACEMENT = 19;
    private static final int SWITCH = 20;
    private static final int SPARE_KEEPALIVE_MILLIS = 15_000;

    private static final ByteBuf PROBE = FrameCodec.encode(UnpooledByteBufAllocator.DEFAULT, new Frame.Probe());
    private static final QuorumState QUORATE = new QuorumState(true, true, RingId.NONE, List.of());

    /** The state of the path between a parent and a satellite. */
    enum Fault {
        NONE,
        /** New connections fail immediately. Open connections continue. */
        REFUSED,
        /** New connections time out, and open connections fall silent. */
        DROPPED,
        /** The parent rejects the satellite during the handshake. */
        WRONG_SECRET,
        /** The satellite rejects the parent, which has already completed its end of the handshake. */
        WRONG_CERTIFICATE
    }

    /** The fault of each pair of parent and satellite. */
    BiFunction<Integer, Integer, Fault> faults = (parent, satellite) -> Fault.NONE;

    /** Whether the satellites respond to probes. */
    boolean respondsToProbes = true;

    /** The token timeout of all parents. */
    long tokenMillis = 1000;

    /** How often a satellite has lost its parent. */
    int disconnects;

    /** How often a satellite has changed to a new connection to the same parent. */
    int switches;

    private final SimulatedGroup group;
    private final Map<String, String> keys = new HashMap<>();
    private final Map<Integer, Parent> parents = new TreeMap<>();
    private final List<Wire> wires = new ArrayList<>();
    private final Queue<Runnable> inputs = new ArrayDeque<>();

    /** Configures the satellites s-1, s-2 and so on, or s if there is only one. No parent runs yet. */
    ParentCluster(int nodes, int satellites) {
        group = new SimulatedGroup(1, nodes);
        if (satellites > 0) {
            keys.put("satellites.s.nodeid", Integer.toString(FIRST));
            keys.put("satellites.s.address", "10.1.0.1");
            keys.put("satellites.s.count", Integer.toString(satellites));
        }
    }

    /** Sets a key for the parents that start or reload from now on. */
    void set(String key, String value) {
        keys.put(key, value);
    }

    void removeSatellites() {
        keys.keySet().removeIf(key -> key.startsWith("satellites."));
    }

    void start(int... ids) {
        for (int id : ids) {
            parents.put(id, new Parent(id));
        }
    }

    void reload() {
        parents.values()
                .forEach(parent -> parent.service.configurationReread(
                        KeyOnlyConfiguration.reload(parent.configuration, configuration(parent.id))));
    }

    void crash(int id) {
        parents.remove(id);
        wires.removeIf(wire -> wire.parent.id == id);
        group.crash(id);
    }

    /** Closes all connections to a satellite, as the exit of its process does. */
    void hangUp(int satellite) {
        wires.stream()
                .filter(wire -> wire.satellite == satellite)
                .toList()
                .forEach(wire -> Futures.ignore(wire.close()));
    }

    /** Closes the spare connections to a satellite, whose parent has yet to notice its exit. */
    void hangUpSpares(int satellite) {
        wires.stream()
                .filter(wire -> wire.satellite == satellite && !wire.isGreeted)
                .toList()
                .forEach(wire -> Futures.ignore(wire.close()));
    }

    Parent parent(int id) {
        return Objects.requireNonNull(parents.get(id));
    }

    /** Returns the parent that has admitted a satellite, or 0. */
    int parentOf(int satellite) {
        return parents.values().stream()
                .filter(parent -> parent.admitted.contains(satellite))
                .mapToInt(parent -> parent.id)
                .findFirst()
                .orElse(0);
    }

    long openConnections() {
        return wires.stream().filter(EmbeddedChannel::isOpen).count();
    }

    /** Combines the offers as the engine does. */
    boolean mayStop(int id) {
        if (parent(id).report().offers().stream().noneMatch(ServiceOffer::isUsable)) {
            return true;
        }
        List<ServiceOffer> others = parents.values().stream()
                .filter(parent -> parent.id != id)
                .flatMap(parent -> parent.report().offers().stream())
                .filter(ServiceOffer::isUsable)
                .toList();
        return !others.isEmpty()
                && others.get(0).missingParts().stream()
                        .noneMatch(part -> others.stream()
                                .allMatch(offer -> offer.missingParts().contains(part)));
    }

    void runSeconds(int seconds) {
        runSeconds(seconds, () -> {});
    }

    /** Runs a check after each step. */
    void runSeconds(int seconds, Runnable check) {
        for (int step = 0; step < seconds * 1000 / STEP_MILLIS; step++) {
            settle();
            parents.values().forEach(parent -> parent.loop.advanceMillis(STEP_MILLIS));
            wires.removeIf(wire -> !wire.isOpen());
            List.copyOf(wires).forEach(Wire::advance);
            settle();
            check.run();
        }
    }

    private void settle() {
        do {
            do {
                while (!inputs.isEmpty()) {
                    inputs.remove().run();
                }
                parents.values().forEach(parent -> parent.loop.run());
            } while (!inputs.isEmpty());
        } while (group.step());
    }

    private ClusterConfiguration configuration(int id) {
        return new ClusterConfiguration(
                Path.of("corosync.conf"),
                new TreeMap<>(keys),
                new TreeMap<>(Map.of("nodelist.node.0.nodeid", CmapValue.unsigned32(id))),
                "cluster",
                TotemSettings.defaults(id, tokenMillis),
                KnetSettings.defaults(id),
                new TreeMap<>(),
                List.of(new NodeConfiguration(id, "node" + id, new TreeMap<>(), Collections.emptySortedMap())),
                0,
                Path.of("state"),
                SystemConfiguration.defaults(),
                LoggingConfiguration.defaults(),
                QuorumConfiguration.none(),
                AccessRules.rootOnly(),
                List.of());
    }

    final class Parent implements Dialler, PartialRelay {
        final Set<Integer> admitted = new HashSet<>();
        final SatelliteService service;
        boolean hasCredentials = true;
        int attempts;

        private final int id;
        private final ManualLoop loop = new ManualLoop();
        private final Map<Wire, Standing> earlier = new HashMap<>();
        private final ClusterConfiguration configuration;

        private Parent(int id) {
            this.id = id;
            configuration = configuration(id);
            service = new SatelliteService(group.cpg(id), this, () -> QUORATE, (_, listener) -> this);
            service.attach(new FakeNode(id, configuration, loop) {
                @Override
                public ClusterConfiguration configuration() {
                    return ParentCluster.this.configuration(id);
                }
            });
        }

        ServiceReport report() {
            return service.report();
        }

        ServiceOffer offer() {
            return report().offers().get(0);
        }

        Connections connections() {
            return Objects.requireNonNull(service.connections());
        }

        void submit(Kind kind, int parent, Integer... satellites) {
            connections().submit(RosterMessage.of(kind, parent, List.of(satellites)));
        }

        CompletableFuture<Void> follow(Kind kind, int parent, Integer... satellites) {
            return connections().submitAndFollow(RosterMessage.of(kind, parent, List.of(satellites)));
        }

        /** Reloads with credentials under which all open connections have this standing. */
        void changeCredentials(Standing ofOpenConnections) {
            wires.forEach(wire -> earlier.put(wire, ofOpenConnections));
            connections().credentialsChanged();
        }

        @Override
        public Standing standing(SatelliteConnection connection) {
            // The standing belongs to the socket, which a renewal replaces.
            return earlier.entrySet().stream()
                    .filter(entry -> entry.getKey().carries(connection))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(Standing.CURRENT);
        }

        @Override
        public boolean isReady() {
            return hasCredentials;
        }

        @Override
        public void connect(SatelliteConnection connection) {
            attempts++;
            Fault fault = faults.apply(id, connection.satellite().nodeId());
            switch (fault) {
                case REFUSED -> inputs.add(() -> connection.failed("Connection refused"));
                case DROPPED ->
                    loop.newTimer(() -> connection.failed("connection timed out"))
                            .start(TimeUnit.SECONDS.toNanos(2));
                case NONE, WRONG_SECRET, WRONG_CERTIFICATE ->
                    inputs.add(() -> new Wire(this, connection, fault).open());
            }
        }

        @Override
        public void setListener(RelayListener listener) {}

        @Override
        public void removeListener() {}

        @Override
        public void admit(int nodeId, List<ByteBuffer> joins) {
            admitted.add(nodeId);
        }

        @Override
        public boolean multicast(int nodeId, ByteBuffer message) {
            throw new AssertionError("these satellites send no messages");
        }

        @Override
        public void handOver(int nodeId) {}

        @Override
        public void dismiss(int nodeId, Reason reason) {
            admitted.remove(nodeId);
            disconnects++;
        }
    }

    private final class Wire extends EmbeddedChannel {
        private final Parent parent;
        private final int satellite;
        private final SatelliteConnection connection;
        private final Fault atStart;
        private boolean isGreeted;
        private int ageMillis;

        Wire(Parent parent, SatelliteConnection connection, Fault atStart) {
            this.parent = parent;
            this.connection = connection;
            this.atStart = atStart;
            satellite = connection.satellite().nodeId();
            freezeTime();
        }

        void open() {
            wires.add(this);
            connection.opened(LinkChannel.of(this, new ChannelInboundHandlerAdapter(), 8 << 20, connection));
            pipeline()
                    .fireUserEventTriggered(
                            atStart == Fault.WRONG_SECRET
                                    ? new SslHandshakeCompletionEvent(new CertificateException("another key"))
                                    : SslHandshakeCompletionEvent.SUCCESS);
            runPendingTasks();
        }

        boolean carries(SatelliteConnection other) {
            return isOpen() && Objects.equals(pipeline().get(LinkChannel.class), other.channel());
        }

        void advance() {
            ageMillis += STEP_MILLIS;
            advanceTimeBy(STEP_MILLIS, TimeUnit.MILLISECONDS);
            runPendingTasks();
            if (atStart == Fault.WRONG_CERTIFICATE) {
                pipeline().fireExceptionCaught(new SSLHandshakeException("Received fatal alert: bad_certificate"));
            } else if (ageMillis % (isGreeted ? 1000 : SPARE_KEEPALIVE_MILLIS) == 0) {
                respond(new Frame.Ping());
            }
            runPendingTasks();
        }

        private void respond(Frame frame) {
            if (isOpen() && atStart == Fault.NONE && faults.apply(parent.id, satellite) != Fault.DROPPED) {
                writeInbound(FrameCodec.encode(alloc(), frame));
            }
        }

        @Override
        protected void handleOutboundMessage(Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (!isGreeted && bytes.getByte(Integer.BYTES) == PARENT_HELLO) {
                isGreeted = true;
                inputs.add(() -> {
                    String cluster = parent.configuration.clusterName();
                    respond(new Frame.SatelliteHello(Frame.MIN_SATELLITE_VERSION, cluster, satellite, "edge", ""));
                    respond(new Frame.Ready());
                });
            }
            if (respondsToProbes && ByteBufUtil.equals(bytes, Integer.BYTES, PROBE, Integer.BYTES, 2)) {
                inputs.add(() -> respond(new Frame.Probe()));
            }
            // A keepalive that is due can share the buffer.
            for (int at = 0; at < bytes.writerIndex(); at += Integer.BYTES + bytes.getInt(at)) {
                switchIfAsked(bytes.getByte(at + Integer.BYTES));
            }
            bytes.release();
        }

        private void switchIfAsked(int kind) {
            if (kind == REPLACEMENT) {
                inputs.add(() -> respond(new Frame.Probe()));
            } else if (kind == SWITCH && isGreeted) {
                inputs.add(() -> {
                    respond(new Frame.Switch());
                    inputs.add(() -> Futures.ignore(close()));
                });
            } else if (kind == SWITCH) {
                isGreeted = true;
                switches++;
            }
        }
    }
}
