package carousel.itest.simulator;

import carousel.api.totem.ConfigurationChange;
import carousel.api.totem.MessageGroup;
import carousel.api.totem.RingId;
import carousel.api.totem.RingStatus;
import carousel.api.totem.RingStore;
import carousel.api.totem.Totem;
import carousel.api.totem.TotemFactory;
import carousel.api.totem.TotemListener;
import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.check.Checker;
import carousel.itest.simulator.check.NodeLog;
import carousel.itest.simulator.check.Stream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A node: a ring member under test, a store that survives its crashes, a small synchronisation of two services with one barrier
 * each, and an application that sends numbered messages.
 */
public final class SimulatedNode implements TotemListener {
    /** Bytes of a message's head; the rest is filled with a pattern. */
    public static final int MIN_MESSAGE_BYTES = 16;

    /** The engine gives the links this long to come up before it starts the ring. */
    private static final long START_DELAY_NANOS = 100_000_000;

    /** Spreads the nodes' clocks over positive and negative values, because the clocks of hosts are unrelated. */
    private static final long CLOCK_SPREAD_NANOS = 1L << 55;

    private static final int SERVICES = 2;
    private static final int BARRIER_BYTES = 24;
    private static final int PATTERN_PERIOD = 256;
    private static final ByteBuffer PATTERN = endlessPattern();
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final int id;
    private final Simulation simulation;
    private final VirtualTime time;
    private final TotemFactory factory;
    private final Checker checker;
    private final Set<Integer> barriers = new HashSet<>();
    private final ArrayDeque<Integer> backlog = new ArrayDeque<>();
    private final ByteBuffer head = ByteBuffer.allocate(MIN_MESSAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private TotemSettings settings;
    private long storedSequence;
    private boolean storeLost;
    private int undelivered;
    private @Nullable Totem totem;
    private @Nullable NodeLinks links;
    private boolean poweredOff;
    private boolean parksToken;
    private SimulatedLoop loop;
    private NodeLog log;
    private RingId ring = RingId.NONE;
    private List<Integer> members = List.of();
    private boolean synchronised;
    private int service;
    private int rejectedSends;
    /** Null while it does not run, or nobody counts votes. */
    private @Nullable VotingMember voting;
    /** What takes part in its ring besides its application. */
    private final List<HostedServices> hostedServices = new ArrayList<>();
    /** Who came along from the ring before. */
    private List<Integer> transitional = List.of();

    /** Position in the network. */
    int index;

    /** False to leave the ring in its synchronisation. */
    public boolean synchronises = true;
    /** What made the member stop, if anything did. */
    public @Nullable Throwable failure;

    SimulatedNode(Simulation simulation, VirtualTime time, TotemFactory factory, TotemSettings settings) {
        this.id = settings.nodeId();
        this.simulation = simulation;
        this.time = time;
        this.factory = factory;
        this.settings = settings;
        checker = simulation.checker;
        loop = new SimulatedLoop(time);
        log = new Checker(what -> what).started(id, false, 0, 0);
    }

    /** The node's id. */
    public int id() {
        return id;
    }

    /** Throws an IllegalArgumentException when the member would not take its settings. */
    void checkSettings() {
        factory.open(settings, loop, new NodeNetwork(simulation, this, null), new Disk(), this)
                .close();
    }

    /** Starts the node, or starts it again. */
    public void start() {
        if (totem != null) {
            throw new IllegalStateException("node " + id + " is already running");
        }
        undelivered = 0;
        backlog.clear();
        synchronised = false;
        ring = RingId.NONE;
        members = List.of();
        poweredOff = false;
        loop = new SimulatedLoop(time, id);
        log = checker.started(id, storeLost, settings.maxMessages(), settings.windowSize());
        storeLost = false;
        QuorumCheck votes = simulation.votes();
        voting = votes == null ? null : votes.started(id, loop);
        if (votes != null && voting != null) {
            hostedServices.add(votes.hostedServices(voting, log));
        }
        SimulatedSatellites satellites = simulation.satellites();
        if (satellites != null) {
            hostedServices.add(satellites.started(this, loop, log));
        }
        LinkLayer layer = simulation.linkLayer();
        if (layer != null) {
            startWithLinks(layer);
            return;
        }
        Totem made = factory.open(settings, loop, new NodeNetwork(simulation, this, null), new Disk(), this);
        totem = made;
        made.setTokenParking(parksToken);
        loop.execute(made::start);
    }

    private void startWithLinks(LinkLayer layer) {
        loop.stepClock(id % 2 == 0 ? CLOCK_SPREAD_NANOS / id : -CLOCK_SPREAD_NANOS / id);
        NodeLinks opened = new NodeLinks(simulation, this, loop, layer);
        Totem made = factory.open(settings, loop, new NodeNetwork(simulation, this, opened.knet), new Disk(), this);
        links = opened;
        totem = made;
        made.setTokenParking(parksToken);
        loop.execute(() -> opened.open(made, settings.tokenMillis()));
        loop.at(time.nowNanos() + START_DELAY_NANOS, made::start);
    }

    /** Kills the node; its store stays. */
    public void crash() {
        if (totem != null) {
            loop.kill();
            totem = null;
            links = null;
            voting = null;
            hostedServices.forEach(HostedServices::ended);
            hostedServices.clear();
            synchronised = false;
            checker.ended(log);
        }
    }

    /** Kills the node together with its host, which then does not report closed ports. */
    public void powerOff() {
        crash();
        poweredOff = true;
    }

    /** Stops the node cleanly. */
    public void leave() {
        Totem member = totem;
        NodeLinks open = links;
        if (member != null && open != null) {
            loop.execute(() -> member.leave(() -> {
                open.knet.close();
                crash();
            }));
        } else if (member != null) {
            member.leave(this::crash);
        }
    }

    /** Enables or disables one link to all other nodes. */
    public void setLinkEnabled(int link, boolean enabled) {
        NodeLinks open = links;
        if (open != null) {
            loop.execute(() -> open.setLinkEnabled(link, enabled));
        }
    }

    /** Enables or disables token parking, now and for later starts. It is disabled at first. */
    public void setTokenParking(boolean enabled) {
        parksToken = enabled;
        if (totem != null) {
            totem.setTokenParking(enabled);
        }
    }

    /** Knet says that another node's process has ended. */
    public void reportGone(int node) {
        loop.execute(() -> {
            Totem member = totem;
            if (member != null) {
                member.memberGone(node);
            }
        });
    }

    /** Nothing runs here for that time; what arrives waits. */
    public void pauseMillis(long millis) {
        loop.pauseUntil(time.nowNanos() + millis * 1_000_000);
    }

    /** Leaves received packets unread for that time, while timers keep running. */
    public void backlogMillis(long millis) {
        loop.backlogUntil(time.nowNanos() + millis * 1_000_000);
    }

    /** Returns whether the node is paused or does not read its packets. */
    public boolean isPaused() {
        return loop.isPaused() || loop.hasBacklog();
    }

    /** Steps what the node's clock shows; timers go on as if nothing had happened. */
    public void stepClockMillis(long millis) {
        loop.stepClock(millis * 1_000_000);
    }

    /** Forgets the ring sequence, as if the file were deleted. */
    public void loseStore() {
        storedSequence = 0;
        storeLost = true;
    }

    /** Sets what the store holds. */
    public void store(long ringSequence) {
        storedSequence = ringSequence;
    }

    /** What the store holds. */
    public long storedSequence() {
        return storedSequence;
    }

    /** Whether the node is started. */
    public boolean isRunning() {
        return totem != null;
    }

    /** The member under test. */
    public Totem totem() {
        if (totem == null) {
            throw new IllegalStateException("node " + id + " is not running");
        }
        return totem;
    }

    /** How it stands. */
    public RingStatus status() {
        return totem().status();
    }

    /** The ring installed last. */
    public RingId ring() {
        return ring;
    }

    /** Its members. */
    public List<Integer> members() {
        return members;
    }

    /** Whether its synchronisation is complete. */
    public boolean isSynchronised() {
        return synchronised;
    }

    /** Whether it runs, counts votes, and may go on. */
    public boolean isQuorate() {
        return voting != null && voting.isQuorate();
    }

    /** Its votes, if it counts any. */
    Optional<VotingMember> votes() {
        return Optional.ofNullable(voting);
    }

    /** Messages that wait for the end of a synchronisation or for room. */
    public int backlog() {
        return backlog.size();
    }

    /** Messages that were taken for sending and have not come back yet. */
    public int undelivered() {
        return undelivered;
    }

    /** How often the member refused a message. */
    public int rejectedSends() {
        return rejectedSends;
    }

    /** The log of the running or last incarnation. */
    public NodeLog log() {
        return log;
    }

    /** Settings for the next start. */
    public void settings(TotemSettings next) {
        settings = next;
    }

    /** The network brings the node a datagram of unknown origin, now. */
    public void inject(ByteBuffer datagram) {
        totem().received(datagram);
    }

    /** Sends a message of this length as soon as it is possible. */
    public void send(int bytes) {
        backlog.add(Math.max(bytes, MIN_MESSAGE_BYTES));
        if (links != null && loop.isPaused()) {
            loop.execute(this::drain); // a packet from a paused node would make it look alive
        } else {
            drain();
        }
    }

    void deliverPacketAt(long nanos, int from, int link, byte[] packet) {
        NodeLinks open = links;
        if (open != null) {
            loop.receiveAt(nanos, () -> open.transport.arrived(from, link, packet));
        }
    }

    void refusedAt(long nanos, int by, int link) {
        NodeLinks open = links;
        if (open != null) {
            loop.at(nanos, () -> open.transport.refused(by, link));
        }
    }

    boolean reportsClosedPorts() {
        return totem == null && !poweredOff;
    }

    void deliverAt(long nanos, byte[] datagram) {
        loop.receiveAt(nanos, () -> arrived(datagram));
    }

    void arrived(byte[] datagram) {
        Totem member = totem;
        if (member != null) {
            member.received(ByteBuffer.wrap(datagram));
        }
    }

    private void drain() {
        while (synchronised && totem != null && !backlog.isEmpty()) {
            int bytes = backlog.element();
            int number = checker.nextNumber(log, Stream.APPLICATION);
            head.clear();
            head.putInt(0, id).putInt(4, log.incarnation).putInt(8, number).putInt(12, bytes);
            ByteBuffer rest = bytes == MIN_MESSAGE_BYTES ? EMPTY : pattern(id, number, bytes - MIN_MESSAGE_BYTES);
            if (!totem.multicast(MessageGroup.EXECUTIVE, head, rest)) {
                rejectedSends++;
                return;
            }
            checker.accepted(log, Stream.APPLICATION, bytes);
            hostedServices.forEach(services -> services.sent(Stream.APPLICATION, number));
            undelivered++;
            backlog.remove();
        }
    }

    /** What follows the head of a message: a piece of the endless pattern that begins elsewhere for each message. */
    private static ByteBuffer pattern(int node, int number, int bytes) {
        return PATTERN.slice((number * 7 + node) & (PATTERN_PERIOD - 1), bytes);
    }

    private static ByteBuffer endlessPattern() {
        ByteBuffer pattern = ByteBuffer.allocate(Totem.MAX_MESSAGE_BYTES + PATTERN_PERIOD);
        for (int i = 0; i < pattern.capacity(); i++) {
            pattern.put(i, (byte) (i * 31));
        }
        return pattern.asReadOnlyBuffer();
    }

    private void sendBarrier() {
        int number = checker.nextNumber(log, Stream.SYNCHRONISATION);
        ByteBuffer barrier = ByteBuffer.allocate(BARRIER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        barrier.putInt(ring.representative()).putLong(ring.sequence());
        barrier.putInt(service).putInt(log.incarnation).putInt(number).flip();
        if (totem().multicast(MessageGroup.SYNC, barrier, EMPTY)) {
            checker.accepted(log, Stream.SYNCHRONISATION, BARRIER_BYTES);
            if (service == 0) {
                hostedServices.forEach(services -> services.sent(Stream.SYNCHRONISATION, number));
            }
        }
    }

    private void notifyServices(Stream stream, int sender, int incarnation, int number) {
        hostedServices.forEach(services -> services.delivered(stream, sender, incarnation, number));
    }

    @Override
    public void delivered(MessageGroup group, int senderNodeId, ByteBuffer message) {
        if (group == MessageGroup.SYNC) {
            barrierDelivered(senderNodeId, message);
            return;
        }
        int at = message.position();
        int length = message.remaining();
        if (length < MIN_MESSAGE_BYTES || message.getInt(at) != senderNodeId || message.getInt(at + 12) != length) {
            checker.damaged(log, "a message of " + length + " bytes from " + senderNodeId + " with a wrong header");
            return;
        }
        int incarnation = message.getInt(at + 4);
        int number = message.getInt(at + 8);
        if (length > MIN_MESSAGE_BYTES) {
            int bytes = length - MIN_MESSAGE_BYTES;
            int changed = message.slice(at + MIN_MESSAGE_BYTES, bytes).mismatch(pattern(senderNodeId, number, bytes));
            if (changed >= 0) {
                checker.damaged(
                        log, "message " + number + " of " + senderNodeId + " with byte " + changed + " changed");
            }
        }
        simulation.delivered(id, senderNodeId);
        checker.delivered(log, Stream.APPLICATION, senderNodeId, incarnation, number);
        notifyServices(Stream.APPLICATION, senderNodeId, incarnation, number);
        if (senderNodeId == id && incarnation == log.incarnation) {
            undelivered--;
        }
    }

    private void barrierDelivered(int sender, ByteBuffer message) {
        int at = message.position();
        if (message.remaining() != BARRIER_BYTES) {
            checker.damaged(log, "a barrier of " + message.remaining() + " bytes");
            return;
        }
        RingId of = new RingId(message.getInt(at), message.getLong(at + 4));
        int ofService = message.getInt(at + 12);
        checker.delivered(log, Stream.SYNCHRONISATION, sender, message.getInt(at + 16), message.getInt(at + 20));
        checker.barrier(log, sender, of, ofService);
        notifyServices(Stream.SYNCHRONISATION, sender, message.getInt(at + 16), message.getInt(at + 20));
        if (!of.equals(ring) || ofService != service || !barriers.add(sender) || barriers.size() < members.size()) {
            return;
        }
        if (service == 0) {
            hostedServices.forEach(HostedServices::activate);
        }
        if (service < SERVICES - 1) {
            service++;
            barriers.clear();
            totem().wantTokenSteps(true);
        } else if (synchronises) {
            synchronised = true;
            checker.synchronised(log, SERVICES);
            simulation.noted(id, "synchronised");
            totem().synchronised();
            hostedServices.forEach(HostedServices::synchronised);
            drain();
        }
    }

    @Override
    public void configurationChanged(ConfigurationChange change) {
        simulation.noted(id, describe(change));
        simulation.changed(id, change);
        checker.changed(log, change, status().messagesDelivered());
        if (change.kind() == ConfigurationChange.Kind.REGULAR) {
            ring = change.ring();
            members = List.copyOf(change.members());
            synchronised = false;
            service = 0;
            barriers.clear();
            hostedServices.forEach(services -> services.ringFormed(transitional, members, ring));
            totem().wantTokenSteps(true);
        } else {
            transitional = List.copyOf(change.members());
        }
    }

    private static String describe(ConfigurationChange change) {
        return change.kind() == ConfigurationChange.Kind.REGULAR
                ? "ring " + change.ring() + " of " + change.members() + ", joined " + change.joined()
                : "transition to ring " + change.ring() + " with " + change.members() + ", left " + change.left();
    }

    @Override
    public void tokenSent() {
        totem().wantTokenSteps(false);
        sendBarrier();
    }

    @Override
    public void sendQueueAvailable() {
        drain();
    }

    @Override
    public void failed(Throwable cause) {
        failure = cause;
        throw checker.failed(log, cause);
    }

    /** The file of the ring sequence. */
    private final class Disk implements RingStore {
        @Override
        public long load() {
            return storedSequence;
        }

        @Override
        public void store(long ringSequence) {
            storedSequence = ringSequence;
        }
    }
}
