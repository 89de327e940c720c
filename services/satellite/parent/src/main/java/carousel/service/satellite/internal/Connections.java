package carousel.service.satellite.internal;

import carousel.api.cmap.Icmap;
import carousel.api.config.ClusterConfiguration;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.internal.NodeNames;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.cpg.GroupRelay;
import carousel.api.loop.LoopTimer;
import carousel.api.quorum.QuorumState;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.satellite.link.CertificateExpiry;
import carousel.satellite.link.Frame;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.config.SatelliteSettings;
import carousel.service.satellite.internal.move.Claims;
import carousel.service.satellite.internal.move.MoveRequests;
import carousel.service.satellite.internal.reach.Handovers;
import carousel.service.satellite.internal.reach.ParentHealth;
import carousel.service.satellite.internal.reach.ReachTable;
import carousel.service.satellite.internal.reach.SpareResults;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.ParentGroup;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.RosterMessage;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import carousel.service.satellite.internal.send.Congestion;
import carousel.service.satellite.internal.send.Outbox;
import carousel.service.satellite.internal.send.Pacer;
import carousel.service.satellite.internal.send.SendBudget;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to the satellites that the roster assigns to this node, and disconnects the others. Use it on the event loop
 * only.
 */
final class Connections implements SatelliteConnection.Owner, ParentGroup.Owner {
    /** The node's services that satellites use. */
    interface OtherServices extends SatelliteRequestHandler.Services {
        QuorumState quorum();

        default @Nullable Icmap icmap() {
            return null;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** The poll interval. A failed attempt to connect to a satellite is retried at a later poll. */
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The number of failed attempts to connect to a satellite after which another parent may try. */
    private static final int MAX_FAILED_ATTEMPTS = 3;

    /** If this many satellites join between two polls, new standby connections are postponed. */
    private static final int BUSY_JOINS_PER_POLL = 3;

    private final ServiceContext node;
    private final GroupRelay relay;
    private final OtherServices services;
    private final Pacer pacer;
    private final Outbox.Shared sending;
    private final Roster roster;
    private final ParentGroup parents;
    private final Standbys standbys;
    private final Renewals renewals;
    private final ReachTable reaches;
    private final SpareResults spareResults;
    private final Successors successors;
    private final Handovers handovers;
    private final LoopTimer poll;
    private final Dialler dialler;
    private final EventLog events;
    private final ConnectionLog log;
    private final Rebalancer rebalancer;
    private final Moves moves;
    private final Arrivals arrivals;
    private final Claims claims;
    private final MoveRequests requests;
    private final SecondConnections secondConnections;
    private final Greetings greetings;
    private final SatelliteStatuses list;
    private final SatelliteKeys keys;
    private final ConnectLimit connectLimit = new ConnectLimit();

    private final ConnectQueue queue = new ConnectQueue();

    private final Map<Integer, SatelliteConnection> connections = new HashMap<>();
    /** The satellites in {@link #connections} that have not been admitted yet. */
    private final Set<Integer> connecting = new HashSet<>();

    /** The cached result of {@link #overview}, or null after a change. */
    private @Nullable SatelliteOverview overview;

    private int recentJoins;

    private boolean areConnectsScheduled;
    private boolean closed;

    /** Joins the parents' process group. No satellite is connected until all parents have reported their state. */
    Connections(
            ServiceContext node,
            Cpg cpg,
            GroupRelay relay,
            Dialler dialler,
            OtherServices services,
            SatelliteSettings settings) {
        this.node = node;
        this.relay = relay;
        this.dialler = dialler;
        this.services = services;
        events = new EventLog(
                node.loop()::nanoTime, (level, line) -> LOG.atLevel(level).log("{}", line));
        log = new ConnectionLog(node.loop()::nanoTime, events, LOG::warn);
        pacer = new Pacer(node.loop());
        sending = new Outbox.Shared(pacer, new Congestion(relay), SendBudget.ofHeap());
        keys = new SatelliteKeys(pacer);
        roster = new Roster(settings.satellites());
        reaches = new ReachTable(node.nodeId(), roster);
        spareResults = new SpareResults(node.nodeId(), roster, reaches);
        successors = new Successors(node.nodeId(), roster, reaches);
        handovers = new Handovers(successors);
        standbys = new Standbys(this::newConnection, dialler, spareResults);
        renewals = new Renewals(node.nodeId(), this::newConnection, dialler, log);
        list = new SatelliteStatuses(roster, this::names);
        claims = new Claims(node.nodeId(), roster);
        moves = new Moves(
                node.nodeId(),
                roster,
                successors,
                relay,
                connections,
                claims::isUnclaimed,
                pacer,
                this::send,
                this::names);
        arrivals = new Arrivals(node.nodeId(), roster, standbys, node.loop(), this::send);
        requests = new MoveRequests(roster, successors, this::names);
        rebalancer = new Rebalancer(node.nodeId(), roster, standbys, settings.rebalance(), events, moves);
        relay.setListener(new FanOut(node.loop(), connections, sending.budget(), this::arrive));
        secondConnections = new SecondConnections(standbys, arrivals, renewals);
        greetings = new Greetings(node, relay);
        poll = node.loop().newTimer(this::poll);
        poll.start(POLL_NANOS);
        parents = new ParentGroup(node.nodeId(), node.loop(), cpg, roster, this);
    }

    /** Closes all connections when the node or the bundle stops. */
    void close() {
        closed = true;
        poll.cancel();
        dialler.close();
        renewals.close();
        requests.close();
        standbys.keepOnly(Set.of());
        List.copyOf(connections.values())
                .forEach(connection -> connection.closeNow(Reason.NODEDOWN, "the parent is stopping"));
        relay.removeListener();
        parents.close();
        keys.close();
        pacer.finish();
        events.close();
    }

    /** Drains this parent because the node is about to stop. Returns true when it has nothing more to wait for. */
    boolean prepareStop() {
        if (moves.beginStop()) {
            parents.send(RosterMessage.of(Kind.DRAIN, node.nodeId(), List.of()));
        }
        // Until the others know of the drain, they can still send satellites here.
        return !roster.isParent(node.nodeId())
                || (roster.isDraining(node.nodeId()) && moves.isDrained() && !arrivals.isAnyPrepared());
    }

    void ringFormed(RingId newRing, List<Integer> newMembers) {
        greetings.ringFormed(newRing, newMembers);
    }

    /** Applies the satellites of a reloaded configuration. */
    void configure(SatelliteSettings settings) {
        SortedMap<Integer, Satellite> satellites = settings.satellites();
        log.reset();
        Set<Satellite> configuredNow = Set.copyOf(satellites.values());
        standbys.keepOnly(configuredNow); // reconnect where the address or the rights have changed
        roster.satellites().values().stream()
                .filter(satellite -> !configuredNow.contains(satellite))
                .forEach(satellite -> spareResults.forget(satellite.nodeId()));
        for (SatelliteConnection connection : List.copyOf(connections.values())) {
            Satellite configured = satellites.get(connection.satellite().nodeId());
            if (configured == null) {
                connection.close(Reason.LEAVE, "it was removed from the configuration");
            } else if (!configured.cmapRead().equals(connection.satellite().cmapRead())) {
                connection.close(Reason.LEAVE, "its rights changed");
            }
        }
        roster.configure(satellites);
        queue.retain(satellites.keySet());
        rebalancer.configure(settings.rebalance());
        overview = null;
        parents.sendState();
    }

    /** Starts to load the key, join secret or certificates that the configuration names. */
    void loadCredentials(ClusterConfiguration configuration) {
        dialler.loadCredentials(configuration);
    }

    /** Closes the connections that are no longer trusted or still in their handshake, and starts to replace others. */
    void credentialsChanged() {
        overview = null;
        list.setAnchors(dialler.anchors());
        standbys.credentialsChanged(roster.satellites().keySet());
        renewals.credentialsChanged(connections.values());
        log.reset();
        scheduleConnects();
    }

    // ---- assignment

    @Override
    public void changed() {
        roster.chooseConnectors();
        if (!isActive()) {
            return;
        }
        moves.spreadIfWanted();
        roster.takeChanged().forEach(this::reconcile);
        scheduleConnects();
    }

    private boolean isActive() {
        return !closed && roster.isComplete() && roster.isParent(node.nodeId());
    }

    /** Closes, takes over or queues a satellite's connection, as the roster requires. */
    private void reconcile(int id) {
        SatelliteConnection connection = connections.get(id);
        if (connection != null && claims.isRosterOutdated(id)) {
            if (connection.isMember() && claims.takeDue(id)) {
                claim(connection);
            }
            return;
        }
        Satellite configured = roster.satellite(id);
        boolean isAssigned = roster.isAssigned(id, node.nodeId());
        if (configured == null || (roster.holder(id) != 0 && roster.holder(id) != node.nodeId())) {
            keys.discardOwnKeys(id);
        }
        if (connection != null) {
            int holder = roster.holder(id);
            if (holder != 0 && holder != node.nodeId()) {
                connection.handOver("its parent is now " + names().describe(holder));
            } else if (!isAssigned
                    || configured == null
                    || !configured.address().equals(connection.satellite().address())) {
                connection.close(Reason.LEAVE, "its assignment or address changed");
            } else {
                return;
            }
            queue.reset(id); // closing on purpose does not count as a failed attempt
        }
        if (isAssigned && !queue.isBackingOff(id) && !handovers.decline(id, parents) && !takeOver(id)) {
            queue.add(id);
        } else {
            queue.remove(id);
        }
    }

    /** Takes a satellite over through its standby connection. Returns false if there is none. */
    private boolean takeOver(int id) {
        SatelliteConnection standby = standbys.take(id);
        if (standby != null) {
            connections.put(id, standby);
            connecting.add(id);
            standby.takeOver();
        }
        return standby != null;
    }

    /** Adopts a satellite's standby connection at the mark of its move. Returns false if there is none. */
    private boolean arrive(int id) {
        arrivals.forget(id);
        SatelliteConnection standby = standbys.isOpen(id) && !connections.containsKey(id) ? standbys.take(id) : null;
        if (standby != null) {
            queue.remove(id);
            connections.put(id, standby);
            claims.arrived(id);
            standby.arrive();
        }
        return standby != null;
    }

    private void scheduleConnects() {
        if (!areConnectsScheduled && !queue.isEmpty()) {
            areConnectsScheduled = true;
            pacer.add(_ -> startConnects());
        }
    }

    private void startConnects() {
        areConnectsScheduled = false;
        // The number is fixed in advance, because an attempt that fails immediately frees its place again.
        for (int free = connectLimit.current() - connecting.size();
                free > 0 && isActive() && dialler.isReady();
                free--) {
            Integer id = queue.poll();
            if (id == null) {
                return;
            }
            if (takeOver(id)) {
                continue;
            }
            // A name server can take many seconds, so a lookup must not occupy the place of a connection attempt.
            if (dialler.isResolved(Objects.requireNonNull(roster.satellite(id)), () -> resolved(id))) {
                connect(id);
            } else {
                scheduleConnects();
            }
        }
    }

    private void resolved(int id) {
        if (isActive()) {
            reconcile(id);
            scheduleConnects();
        } else {
            queue.backOff(id);
        }
    }

    private SatelliteConnection newConnection(Satellite satellite) {
        return new SatelliteConnection(satellite, relay, sending, this);
    }

    private void connect(int id) {
        connectLimit.started(id, node.loop().nanoTime());
        SatelliteConnection connection = newConnection(Objects.requireNonNull(roster.satellite(id)));
        connections.put(id, connection);
        connecting.add(id);
        dialler.connect(connection);
    }

    private void poll() {
        poll.start(POLL_NANOS);
        connecting.stream().map(connections::get).filter(Objects::nonNull).toList().stream()
                .filter(SatelliteConnection::isOverdue)
                .forEach(connection -> connection.close(Reason.NODEDOWN, "the connection setup timed out"));
        if (greetings.updateIdleTimeout()) {
            connections.values().forEach(SatelliteConnection::updateIdleTimeout);
        }
        standbys.updateResults();
        renewals.poll();
        handovers.flush(parents);
        changed();
        if (recentJoins >= BUSY_JOINS_PER_POLL && !queue.isEmpty()) {
            rebalancer.pause(); // the loads are uneven only because the parents connect at different speeds
        }
        if (isActive()) {
            handovers.takeDeclined().forEach(this::reconcile);
            queue.endBackoffs().forEach(this::reconcile);
            scheduleConnects();
        }
        moves.poll();
        arrivals.poll();
        requests.poll();
        rebalancer.poll(services.quorum().quorate());
        Set<Satellite> wanted = new LinkedHashSet<>(rebalancer.incoming());
        boolean isBusy = recentJoins >= BUSY_JOINS_PER_POLL || connectLimit.isCongested(connecting.size());
        if (dialler.isReady() && roster.isComplete() && (!isBusy || !wanted.isEmpty())) {
            wanted.addAll(arrivals.incoming());
            wanted.addAll(successors.wantedSpares(standbys::isOpen));
            standbys.poll(wanted, arrivals::isPrepared);
        }
        if (isBusy) {
            standbys.pause();
        }
        recentJoins = 0;
        events.poll();
        log.checkExpiry(connections.values(), Instant.now());
        list.flush(parents::send);
        reaches.flush(parents::send);
        keys.publish(services.icmap(), overview());
    }

    private void send(Notice notice) {
        if (!closed) {
            parents.send(notice);
        }
    }

    @Override
    public void parentsChanged(Collection<Integer> left) {
        overview = null;
        // Across a partition, this node has not seen which parents a satellite has had.
        for (int id : keys.writers()) {
            pacer.add(_ -> {
                SatelliteConnection connection = connections.get(id);
                if (connection == null || !connection.isMember()) {
                    keys.discardOwnKeys(id);
                }
            });
        }
        reaches.parentsChanged(left);
        rebalancer.parentsChanged(left);
    }

    @Override
    public void noticeReceived(int sender, Notice notice) {
        overview = null;
        switch (notice) {
            case Notice.Outcomes outcomes -> list.received(sender, outcomes);
            case Notice.Reaches results -> reaches.received(sender, results);
            case Notice.Prepare prepare -> arrivals.received(sender, prepare);
            case Notice.Stayed stayed -> requests.received(stayed);
            default -> {
                moves.received(sender, notice);
                rebalancer.received(sender, notice);
            }
        }
    }

    @Override
    public Collection<Integer> held() {
        return moves.held();
    }

    @Override
    public boolean isDraining() {
        return moves.isDraining();
    }

    @Override
    public void requestReceived(RosterMessage request) {
        overview = null;
        list.received(request);
        rebalancer.received(request);
        requests.received(request);
        moves.received(request);
        if (request.kind() == Kind.RELEASED && request.argument() == 0) {
            request.satellites().forEach(spareResults::disconnected);
        }
        if (request.kind() == Kind.STATE) {
            connections.values().stream().filter(SatelliteConnection::isMember).forEach(this::reportConnected);
        }
    }

    // ---- called by Connection

    @Override
    public SatelliteConnection.StandbyListener standbyListener() {
        return secondConnections;
    }

    @Override
    public long idleTimeoutMillis() {
        return greetings.idleTimeoutMillis();
    }

    @Override
    public void switched(SatelliteConnection connection) {
        reportConnected(connection);
        renewals.switched(connection);
    }

    @Override
    public Frame.ParentHello hello(int satelliteId) {
        return greetings.hello(satelliteId, services.quorum().quorate());
    }

    @Override
    public void joined(SatelliteConnection connection) {
        int id = connection.satellite().nodeId();
        queue.reset(id);
        handovers.joined(id);
        spareResults.forget(id);
        connecting.remove(id);
        connectLimit.ended(id, node.loop().nanoTime());
        log.joined(connection.satellite());
        recentJoins++;
        connection.send(new Frame.Quorum(services.quorum()));
        if (!claims.isUnclaimed(id) || claims.takeDue(id)) {
            claim(connection);
        }
        renewals.review(connection); // a standby connection can be older than the credentials
        scheduleConnects();
    }

    private void claim(SatelliteConnection connection) {
        parents.send(Kind.HELD, 0, connection.satellite().nodeId());
        reportConnected(connection);
    }

    @Override
    public void readyToMove(SatelliteConnection connection, int parentId) {
        moves.readyToMove(connection, parentId);
    }

    @Override
    public void unableToMove(SatelliteConnection connection, int parentId) {
        moves.unableToMove(connection.satellite().nodeId(), parentId);
    }

    private void reportConnected(SatelliteConnection connection) {
        CertificateExpiry expiry = connection.expiry();
        list.connected(
                connection.satellite().nodeId(),
                expiry == null ? null : expiry.validity(),
                connection.anchorId(),
                connection.release());
    }

    @Override
    public SatelliteRequestHandler requestHandler(SatelliteConnection connection) {
        SatelliteRights rights = new SatelliteRights(connection.satellite());
        return new SatelliteRequestHandler(node.loop(), services, rights, connection::send, keys::ownKeyWritten);
    }

    @Override
    public void lost(SatelliteConnection connection, boolean wasMember, String reason) {
        int id = connection.satellite().nodeId();
        secondConnections.lost(connection, reason);
        if (!wasMember && connection.hasAuthenticationFailed()) {
            log.authenticationFailed(connection.satellite(), reason); // logged even for a standby connection
        }
        if (!connections.remove(id, connection) || closed) {
            return;
        }
        connecting.remove(id);
        claims.forget(id);
        boolean wasQuick = connectLimit.ended(id, node.loop().nanoTime());
        if (connection.hasFailed()) {
            list.failed(id, connection.hasAuthenticationFailed(), reason);
        }
        spareResults.lost(id);
        if (wasMember) {
            Integer next = moves.disconnected(id);
            if (next != null) {
                spareResults.released(id);
            }
            log.disconnected(connection.satellite(), next != null, reason);
            parents.send(Kind.RELEASED, next == null ? 0 : next, id);
        } else {
            int attempts = queue.failed(id, wasQuick);
            if (!connection.hasAuthenticationFailed()) {
                log.attemptFailed(connection.satellite(), attempts, reason);
            }
            if (attempts % MAX_FAILED_ATTEMPTS == 0) {
                handovers.giveUp(id);
            }
        }
        queue.backOff(id);
        scheduleConnects();
    }

    /** Sends a frame to all admitted satellites. */
    void broadcast(Frame frame) {
        connections.values().forEach(connection -> connection.send(frame));
    }

    // ---- queries and requests

    /** The number of standby connections that this node has, and the number that it should have. */
    record StandbyCount(int ready, int wanted) {}

    StandbyCount standbyCount() {
        List<Satellite> wanted = successors.neededSpares();
        long ready =
                wanted.stream().map(Satellite::nodeId).filter(standbys::isReady).count();
        return new StandbyCount((int) ready, wanted.size());
    }

    /** Returns the number of active and standby connections that were made with earlier credentials. */
    int outdatedCount() {
        return renewals.remaining() + standbys.outdatedCount();
    }

    /** Returns whether this node accepts several join secrets or authorities, as during a rotation. */
    boolean hasSeveralAnchors() {
        return dialler.anchors().size() > 1;
    }

    /** Returns the configuration of a satellite, or null if there is none with this id. */
    @Nullable
    Satellite satellite(int nodeId) {
        return roster.satellite(nodeId);
    }

    ServiceReport report(boolean isWitness) {
        return new ParentHealth(node.nodeId(), roster, successors, spareResults)
                .report(dialler.isReady(), dialler.problems(), isWitness);
    }

    SatelliteOverview overview() {
        Rebalancing rebalancing = rebalancer.status();
        if (overview == null || !overview.rebalancing().equals(rebalancing)) {
            List<SatelliteOverview.Certificate> certificates = dialler.certificates().stream()
                    .map(expiry -> new SatelliteOverview.Certificate(
                            expiry.certificate(),
                            expiry.notAfter(),
                            expiry.validity().start()))
                    .toList();
            overview = new SatelliteOverview(
                    list.satellites(rebalancer.pins()), list.parents(), rebalancing, certificates);
        }
        return overview;
    }

    /** Returns the ids of the parents and satellites that run release 0.8.0. */
    Set<Integer> nodesWithLossyMoves() {
        Set<Integer> nodes = new HashSet<>(rebalancer.parentsWithLossyMoves());
        for (SatelliteStatus satellite : overview().satellites()) {
            // Only its own parent knows a satellite's protocol version, but all parents know its release.
            if (satellite.release().startsWith("0.8.")) {
                nodes.add(satellite.nodeId());
            }
        }
        return nodes;
    }

    void check(RosterMessage request) {
        requests.check(request);
    }

    /** Sends an administrator's request to all parents, unless {@link MoveRequests#check} rejects it. */
    void submit(RosterMessage request) {
        requests.check(request);
        parents.send(request);
    }

    /** Submits a request, and returns its outcome. */
    CompletableFuture<Void> submitAndFollow(RosterMessage request) {
        submit(request);
        return requests.follow(request);
    }

    private NodeNames names() {
        return NodeNames.of(node.control().configuration());
    }

    void unpin(int satellite) {
        requests.requireSatellite(satellite);
        parents.send(new Notice.Unpin(satellite));
    }
}
