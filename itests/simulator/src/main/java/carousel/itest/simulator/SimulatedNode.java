package carousel.itest.simulator;

import carousel.api.internal.OpenPromises;
import carousel.api.internal.PromiseStore;
import carousel.api.internal.totem.ConfigurationChange;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.Totem;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.internal.totem.TotemListener;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.api.totem.RingStatus;
import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.check.Checker;
import carousel.itest.simulator.check.NodeLog;
import carousel.itest.simulator.check.Stream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node: a ring member under test, a store that survives its crashes, a small synchronisation of two services with one barrier
 * each, and an application that sends numbered messages.
 */
public final class SimulatedNode implements TotemListener {
    /** Bytes of a message's head; the rest is filled with a pattern. */
    public static final int MIN_MESSAGE_BYTES = NumberedMessages.HEADER_BYTES;

    /** The engine gives the links this long to come up before it starts the ring. */
    private static final long START_DELAY_NANOS = 100_000_000;

    /** Spreads the nodes' clocks over positive and negative values, because the clocks of hosts are unrelated. */
    private static final long CLOCK_SPREAD_NANOS = 1L << 55;

    private final int id;
    private final Simulation simulation;
    private final VirtualTime time;
    private final TotemFactory factory;
    private final Checker checker;
    private final Barriers barriers;
    private final ArrayDeque<Integer> backlog = new ArrayDeque<>();
    private final NumberedMessages messages;
    private final HostClock clock;
    private TotemSettings settings;
    private long storedSequence;
    private boolean storeLost;
    private int undelivered;
    private @Nullable Totem totem;
    private @Nullable NodeLinks links;
    private boolean poweredOff;
    private boolean leaving;
    private boolean hasMajority;
    private boolean parksToken;
    private DetectionSetting detection = DetectionSetting.ADAPTIVE;
    private @Nullable OpenPromises storedPromises;
    private SimulatedLoop loop;
    private NodeLog log;
    private RingId ring = RingId.NONE;
    private List<Integer> members = List.of();
    private boolean synchronised;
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
        messages = new NumberedMessages(checker);
        barriers = new Barriers(this, checker, hostedServices);
        clock = new HostClock(time);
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
        hasMajority = false;
        poweredOff = false;
        leaving = false;
        loop = new SimulatedLoop(time, clock, id);
        loop.stepClock(simulation.clockOriginNanos(id));
        log = checker.started(id, storeLost, settings.maxMessages(), settings.windowSize());
        storeLost = false;
        LinkLayer layer = simulation.linkLayer();
        if (layer == null) {
            attachQuorum(null);
        }
        SimulatedSatellites satellites = simulation.satellites();
        if (satellites != null) {
            hostedServices.add(satellites.started(this, loop, log));
        }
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
        if (loop.nanoTime() == clock.nowNanos()) {
            loop.stepClock(id % 2 == 0 ? CLOCK_SPREAD_NANOS / id : -CLOCK_SPREAD_NANOS / id);
        }
        NodeLinks opened = new NodeLinks(simulation, this, loop, layer);
        TotemFactory version = layer.olderNodes().contains(id) ? OlderRelease.totem() : factory;
        Totem made = version.open(settings, loop, new NodeNetwork(simulation, this, opened.knet), new Disk(), this);
        links = opened;
        totem = made;
        made.setTokenParking(parksToken);
        loop.execute(() -> {
            opened.open(made, settings, detection);
            attachQuorum(layer.daemons().contains(id) ? null : made);
            votes().ifPresent(member -> hostedServices.add(new LeasedQuorum(simulation, this, member)));
            SimulatedSingletons singletons = simulation.singletons();
            if (singletons != null) {
                hostedServices.add(singletons.started(this, loop, log));
            }
        });
        loop.at(time.nowNanos() + START_DELAY_NANOS, made::start);
    }

    /** Starts the quorum service, if the run counts votes. */
    private void attachQuorum(@Nullable Totem leasedRing) {
        QuorumCheck votes = simulation.votes();
        if (votes != null) {
            voting = votes.started(id, loop, leasedRing);
            hostedServices.add(0, votes.hostedServices(voting, log));
        }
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
            leaving = true;
            loop.execute(() -> member.leave(() -> {
                open.knet.close();
                crash();
            }));
        } else if (member != null) {
            member.leave(this::crash);
        }
    }

    /** Returns whether a node with the link layer has begun a clean stop since its last start. */
    public boolean isLeaving() {
        return leaving;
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

    /** Makes the ring exclude another node. */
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

    /** Returns how often timers have woken this node since it started. */
    public long timerWakeUps() {
        return loop.timerWakeUps();
    }

    /** Returns whether the node is paused or does not read its packets. */
    public boolean isPaused() {
        return loop.isPaused() || loop.hasBacklog();
    }

    /** Steps what the node's clock shows; timers go on as if nothing had happened. */
    public void stepClockMillis(long millis) {
        loop.stepClock(millis * 1_000_000);
    }

    /** Makes the host's clock and timers run too fast by this share, or too slow if it is negative. */
    public void setDrift(double share) {
        clock.setDrift(share);
        loop.driftChanged();
    }

    /** Returns the clock of the node's host. */
    public HostClock clock() {
        return clock;
    }

    /** Selects the failure detection, now as by a reload and for later starts. */
    public void setDetection(DetectionSetting next) {
        detection = next;
        NodeLinks open = links;
        if (open != null) {
            loop.execute(() -> open.configureFailover(settings, next));
        }
    }

    /** Forgets the ring sequence, as if the file were deleted. */
    public void loseStore() {
        storedSequence = 0;
        storedPromises = null;
        storeLost = true;
        SimulatedSingletons singletons = simulation.singletons();
        if (singletons != null) {
            singletons.stateLost(id);
        }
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

    /** Returns whether the ring that the node installed last has a majority of the votes. */
    public boolean hasMajority() {
        return hasMajority;
    }

    /** Whether its synchronisation is complete. */
    public boolean isSynchronised() {
        return synchronised;
    }

    /** Whether it runs, counts votes, and may go on. */
    public boolean isQuorate() {
        return quorumState().quorate();
    }

    /** Queries the node's quorum service, even while the node is paused. */
    public QuorumState quorumState() {
        return voting == null
                ? QuorumState.UNDECIDED
                : voting.counter().quorum().state();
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
        if (open != null && !clock.isSuspended()) {
            loop.receiveAt(nanos, () -> open.transport.arrived(from, link, packet));
        }
    }

    void refusedAt(long nanos, int by, int link) {
        NodeLinks open = links;
        if (open != null) {
            loop.at(nanos, () -> open.transport.refused(by, link));
        }
    }

    boolean reportsClosedPort(boolean isRejected) {
        return (isRejected || totem == null) && !poweredOff;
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
            if (!messages.send(totem, log, number, bytes)) {
                rejectedSends++;
                return;
            }
            checker.accepted(log, Stream.APPLICATION, bytes);
            hostedServices.forEach(services -> services.sent(Stream.APPLICATION, number));
            undelivered++;
            backlog.remove();
        }
    }

    @Override
    public void delivered(MessageGroup group, int senderNodeId, ByteBuffer message) {
        if (group == MessageGroup.SYNC) {
            barrierDelivered(senderNodeId, message);
            return;
        }
        if (!messages.verify(log, senderNodeId, message)) {
            return;
        }
        int incarnation = NumberedMessages.incarnation(message);
        int number = NumberedMessages.number(message);
        simulation.delivered(this, senderNodeId);
        checker.delivered(log, Stream.APPLICATION, senderNodeId, incarnation, number);
        hostedServices.forEach(services -> services.delivered(Stream.APPLICATION, senderNodeId, incarnation, number));
        if (senderNodeId == id && incarnation == log.incarnation) {
            undelivered--;
        }
    }

    private void barrierDelivered(int sender, ByteBuffer message) {
        if (barriers.delivered(sender, message) && synchronises) {
            synchronised = true;
            checker.synchronised(log, Barriers.SERVICES);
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
            hasMajority = simulation.isMajority(members);
            synchronised = false;
            barriers.restart();
            hostedServices.forEach(services -> services.ringFormed(transitional, members, ring));
            totem().wantTokenSteps(true);
        } else {
            transitional = List.copyOf(change.members());
            hostedServices.forEach(HostedServices::ringEnding);
        }
    }

    private static String describe(ConfigurationChange change) {
        return change.kind() == ConfigurationChange.Kind.REGULAR
                ? "ring " + change.ring() + " of " + change.members() + ", joined " + change.joined()
                : "transition to ring " + change.ring() + " with " + change.members() + ", left " + change.left();
    }

    @Override
    public void leaseChanged(Lease lease) {
        hostedServices.forEach(services -> services.leaseChanged(lease));
    }

    @Override
    public void tokenSent() {
        totem().wantTokenSteps(false);
        barriers.send();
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
    private final class Disk implements PromiseStore {
        @Override
        public long load() {
            return storedSequence;
        }

        @Override
        public void store(long ringSequence) {
            storedSequence = ringSequence;
            storedPromises = null;
        }

        @Override
        public void storePromises(OpenPromises promises) {
            storedPromises = promises;
        }

        @Override
        public Optional<OpenPromises> loadPromises() {
            return Optional.ofNullable(storedPromises);
        }
    }
}
