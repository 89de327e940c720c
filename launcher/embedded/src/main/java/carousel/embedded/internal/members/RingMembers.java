package carousel.embedded.internal.members;

import carousel.api.cpg.GroupMember;
import carousel.api.node.Node;
import carousel.api.process.ThreadPools;
import carousel.api.totem.RingStatus;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.Restriction;
import carousel.blocks.internal.replication.Voters;
import carousel.common.log.Futures;
import carousel.embedded.internal.Deadline;
import carousel.embedded.internal.LibraryLog;
import carousel.embedded.internal.OwnName;
import carousel.embedded.internal.StateOptions;
import carousel.embedded.internal.members.Announcement.Contact;
import carousel.embedded.internal.members.NodeIds.Assignment;
import carousel.framework.ConfigurationText.Member;
import carousel.framework.FaultInjector;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;

/**
 * Keeps the member list of a node that a builder has started, on a thread of its own. Thread-safe.
 *
 * <p>Raft decides every change (Z-17). Raft needs the ring, and the ring needs the list, so each committed list is also
 * kept in a file and offered through {@link ListExchange}. {@link ClusterView} chooses among these sources, and this class
 * and {@link MemberFollower} carry out its decisions.
 */
public final class RingMembers implements AutoCloseable {
    private static final Logger LOG = LibraryLog.LOGGER;

    /** How long a node waits for the others' lists. A starting node keeps asking after it has started. */
    private static final long FETCH_MILLIS = 1500;

    private static final long TICK_MILLIS = 2000;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final NodeIds ids;
    private final StateOptions options;
    private final @Nullable Discovery discovery;
    private final NodeFiles files;
    private final @Nullable FaultInjector faults;
    private final Deadline start;
    private final OwnName ownName = new OwnName();
    private final ClusterView view;
    private final ListExchange exchange;
    private final ScheduledThreadPoolExecutor worker = ThreadPools.timer("carousel-members");
    private final AtomicBoolean isReviewScheduled = new AtomicBoolean();

    /** The latest warning for each subject, so that a lasting problem is logged once. */
    private final Map<String, String> warnings = new ConcurrentHashMap<>();

    /** The latest list of each host that has responded since this node was last available. */
    private final Map<String, MemberList> fetched = new ConcurrentHashMap<>();

    /** The list in the configuration with which the node starts, or null until {@link #prepare} has written that. */
    private volatile @Nullable MemberList initial;

    /** Explains that the node started with a list that replaced the builder's, or is null. */
    private volatile @Nullable String ignoredBuilder;

    /** Explains that the node has started with other ids than the running nodes use, or is null. */
    private volatile @Nullable String wrongIds;

    /** Explains that a starting node waits for direct links, or is null. */
    private volatile @Nullable String linkWait;

    private volatile @Nullable MemberFollower follower;

    // What the replica has last been given. Guarded by this.
    private @Nullable Voters givenVoters;
    private @Nullable Restriction givenRestriction;

    /** Reads the data directory. Blocks. */
    public RingMembers(
            NodeIds ids,
            StateOptions options,
            ClusterView.Settings settings,
            NodeFiles files,
            int listPort,
            ListFrames frames,
            @Nullable FaultInjector faults,
            Deadline start) {
        this.ids = ids;
        this.options = options;
        this.files = files;
        this.faults = faults;
        this.start = start;
        discovery = settings.discovery();
        Assignment own = ids.preliminary();
        String cluster = own.members().cluster();
        view = new ClusterView(
                settings, own, files.load(cluster), files.clusterId(), () -> System.nanoTime() / 1_000_000);
        exchange = new ListExchange(cluster, listPort, frames, faults, this::announcement, this::learn);
    }

    /**
     * Applies a test's faults, if any, to the ring as well as to the exchange of lists. Call it before the node starts.
     */
    public void injectFaults(BundleContext system) {
        if (faults != null) {
            faults.install(system);
        }
    }

    /**
     * Finds the newest list among the builder's, the stored one and those of running nodes, chooses the node id and
     * writes the node's configuration. Blocks.
     *
     * @param server the socket on which to serve the list, or null if there is none
     * @throws IllegalStateException if the node id cannot be determined, or the node's name belongs to a service
     */
    public void prepare(@Nullable ServerSocket server) throws IOException {
        if (server != null) {
            exchange.serve(server);
        }
        checkName();
        String problem = ownName.problem(false);
        if (problem != null) {
            throw new IllegalStateException(problem);
        }
        call(view.sources(List.of()));
        MemberList list;
        synchronized (this) {
            List<MemberList> known = new ArrayList<>(fetched.values());
            known.removeIf(MemberList::isChanged);
            if (view.list().isChanged()) {
                known.add(view.list());
            }
            view.assign(ids.decide(known));
            list = view.list();
            MemberList nodelist = view.nodelist();
            files.writeConfiguration(nodelist.including(self()));
            initial = nodelist;
        }
        if (list.isChanged()) {
            LOG.info("The members have been changed at run time and are {}", list);
            // The pods of a StatefulSet keep their initial size.
            if (discovery == null && list.contains(self())) {
                ignoredBuilder = MemberConflicts.ignoredBuilder(view.own().members(), list)
                        .orElse(null);
                warn("the builder", ignoredBuilder);
            }
        }
        fetched.forEach(this::compareBuilders);
        if (list.including(self()).names().stream().anyMatch(LocalMember::isHostName)) {
            linkWait = "The member is checking its links.";
        }
    }

    /** Calls hosts, and returns those that respond in time. Blocks. */
    Set<String> call(Collection<String> hosts) {
        Set<String> responding = ConcurrentHashMap.newKeySet();
        exchange.call(hosts, responding::add)
                .completeOnTimeout(null, FETCH_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        return Set.copyOf(responding);
    }

    /**
     * Lets a starting node hear from members that it does not know, such as those that were added after its builder was
     * written. Otherwise it could create or serve a second state (Z-9, Z-12). A call may be unfinished, or end before
     * the caller's announcement, so a node without data calls back. Blocks.
     */
    public void awaitCallers() {
        Set<String> callers = exchange.awaitCallers();
        if (!ids.isConfirmed() && !view.list().isChanged()) {
            call(callers);
        }
    }

    /** Begins to follow the changes of the list, once the node runs. */
    public void attach(Node node, HostedCoordinator coordinator) {
        MemberList running = Objects.requireNonNull(initial);
        MemberFollower started = new MemberFollower(
                this,
                view,
                exchange,
                files,
                discovery,
                coordinator.replica(),
                new RingLinks(node, coordinator, files, self(), running, options.revocationTimeout()));
        follower = started;
        steer();
        coordinator.onStatusChange(this::requestReview);
        Futures.ignore(worker.scheduleWithFixedDelay(guarded(started::tick), 0, TICK_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** Asks the voters to remove this node, if it is a pod without a vote. Blocks briefly. */
    public void leave() {
        Set<String> voters = new HashSet<>(view.leave());
        // A call that is already in flight has the previous announcement, and keeps a new one from starting.
        for (int attempt = 0; attempt < 2 && !voters.isEmpty() && !isClosed(); attempt++) {
            voters.removeAll(call(voters));
        }
    }

    public Member self() {
        return view.own().self();
    }

    /** Returns the newest list that this node knows. */
    public MemberList list() {
        return view.list();
    }

    boolean isFurtherPod(int id, List<String> addresses) {
        return view.isFurtherPod(new Member(id, addresses.get(0), addresses));
    }

    /**
     * Returns the newer of this node's list and Raft's. Two lists can have one version if a recovery has undone a
     * change, and then Raft's counts.
     */
    MemberList newest(NodeAddresses committed) {
        updateView();
        MemberList known = view.list();
        return committed.version() > 0 && committed.version() >= known.version()
                ? MemberList.of(known.cluster(), committed)
                : known;
    }

    /** Returns the voters with which this node may create a new state (Z-9). */
    public SortedSet<Integer> initialVoters() {
        return wrongIds == null ? view.initialVoters() : Collections.emptySortedSet();
    }

    public Restriction restriction() {
        String name = ownName.problem(hasOnlyOwnName());
        Restriction rivals = name != null ? Restriction.yielding(name) : view.restriction();
        return rivals.delay() != null ? rivals : new Restriction(rivals.conflict(), rivals.mustYield(), linkWait);
    }

    private Announcement announcement() {
        updateView();
        return view.announcement();
    }

    /** The lock keeps an older status from overwriting a newer one. */
    private void updateView() {
        MemberFollower current = follower;
        synchronized (view) {
            ClusterId clusterId = current == null ? null : current.replica().clusterId();
            if (current != null && clusterId != null) {
                ReplicaStatus status = current.replica().status();
                view.update(new ClusterView.Local(
                        clusterId,
                        status.state(),
                        status.voters(),
                        2 * status.presentVoters().size() > status.voters().size(),
                        status.addresses(),
                        nodes(status)));
            }
        }
    }

    static List<Integer> nodes(ReplicaStatus status) {
        return status.members().stream().map(GroupMember::nodeId).toList();
    }

    /** Passes the decisions that safety depends on to the replica. The worker could be waiting for the disk. */
    synchronized void steer() {
        MemberFollower current = follower;
        if (current != null) {
            updateView();
            Voters initialVoters = Voters.of(initialVoters());
            Restriction restriction = restriction();
            if (!initialVoters.equals(givenVoters)) {
                givenVoters = initialVoters;
                current.replica().setInitialVoters(initialVoters);
            }
            if (!restriction.equals(givenRestriction)) {
                givenRestriction = restriction;
                current.replica().restrict(restriction);
            }
        }
    }

    private synchronized void learn(String host, Contact contact) {
        Announcement theirs = contact.theirs();
        updateView();
        boolean isStranger = view.isStranger(theirs);
        if (initial != null && !isStranger && (!theirs.list().isChanged() || view.concernsThisNode(theirs))) {
            Assignment own = view.own();
            Optional<Assignment> correction = ids.correction(own, theirs.list());
            if (correction.isPresent()) {
                wrongIds = MemberConflicts.wrongIds(own, correction.get());
                if (!options.awaitsMajority()) { // A start that waits restarts the node itself.
                    warn("the ids", wrongIds);
                }
                steer();
                return;
            }
        }
        view.learn(contact);
        if (isStranger) {
            fetched.remove(host);
            LOG.debug("The member list of {} is ignored, because it belongs to another state or cluster", host);
        } else if (isExpected(host)) {
            fetched.put(host, theirs.list());
            if (initial != null) {
                compareBuilders(host, theirs.list());
            }
        }
        steer();
        requestReview();
    }

    /** A node that waits to be added has other members than this one, which is no contradiction. */
    private boolean isExpected(String host) {
        return view.list().idOf(host) != 0
                || view.own().members().idOf(host) != 0
                || (discovery != null && discovery.service().equals(host));
    }

    boolean hasOnlyOwnName() {
        return discovery == null
                && LocalMember.isHostName(self().name())
                && view.list().names().equals(List.of(self().name()));
    }

    /** A pod's name can have two addresses while the pod is replaced, but it is never the name of a service. Blocks. */
    void checkName() {
        if (discovery == null && LocalMember.isHostName(self().name())) {
            ownName.check(self().name(), local -> hasOnlyOwnName() && exchange.isServing() ? call(local) : Set.of());
            steer();
        }
    }

    void requestReview() {
        MemberFollower current = follower;
        if (current != null && isReviewScheduled.compareAndSet(false, true)) {
            onWorker(
                    () -> {
                        isReviewScheduled.set(false);
                        current.review();
                    },
                    0);
        }
    }

    /** Returns whether the ring's links follow this version or a later one. */
    boolean hasApplied(long version) {
        return following().links().applied().version() >= version;
    }

    /** Returns the state of the ring. Blocks briefly. */
    RingStatus ring() throws ExecutionException, TimeoutException, InterruptedException {
        return following().links().ring();
    }

    boolean isClosed() {
        return worker.isShutdown();
    }

    /** Returns whether the node had to guess the node ids, and has since learned that others are in use. */
    public boolean hasWrongIds() {
        return wrongIds != null;
    }

    /** Records the node ids and reports contradicting voters, before the start of an available node returns. */
    public void started() {
        confirmIds();
        warn("the voters", contradiction(following().replica().status()));
    }

    /** Returns all known reasons why this node's list could keep it from becoming available. */
    public List<String> conflicts() {
        ReplicaStatus status = following().replica().status();
        MemberList known = view.list();
        List<@Nullable String> reasons = new ArrayList<>();
        reasons.add(wrongIds);
        reasons.add(exclusion());
        if (view.awaitsAdmission()) {
            reasons.add(MemberConflicts.notAdmitted(view.unresolved()));
        }
        fetched.forEach((host, theirs) ->
                reasons.add(MemberConflicts.otherBuilder(host, theirs, known).orElse(null)));
        reasons.add(contradiction(status));
        reasons.add(ignoredBuilder);
        if (known.isChanged() && initialVoters().equals(known.ids()) && status.commitIndex() == 0) {
            reasons.add(MemberConflicts.initialVotersAfterChange(known));
        }
        return reasons.stream().filter(Objects::nonNull).toList();
    }

    private MemberFollower following() {
        return Objects.requireNonNull(follower);
    }

    @Nullable
    String exclusion() {
        return view.isSelfManaged()
                ? null
                : MemberConflicts.exclusion(self(), view.list(), fetched.values())
                        .orElse(null);
    }

    @Nullable
    String contradiction(ReplicaStatus status) {
        return MemberConflicts.withVoters(newest(status.addresses()), options.voters(), status.voters())
                .orElse(null);
    }

    private void compareBuilders(String host, MemberList theirs) {
        warn(host, MemberConflicts.otherBuilder(host, theirs, view.list()).orElse(null));
    }

    boolean awaitsLinks() {
        return linkWait != null;
    }

    /**
     * A node that others reach only through a relay loses them when the relay stops, which is the next step of a rolling
     * restart. Their DNS caches expire by themselves, but a broken link does not, so the wait is limited.
     */
    void lacksLinksTo(SortedSet<Integer> nodes) {
        String problem = "This node has no direct link to the nodes " + nodes + ".";
        if (nodes.isEmpty()) {
            linkWait = null;
        } else if (start.remaining().compareTo(start.timeout().dividedBy(4)) > 0) {
            linkWait = problem + " It waits until DNS caches have the current addresses.";
        } else {
            LOG.warn("{} It starts anyway, but the failure of another node can cut it off.", problem);
            linkWait = null;
        }
        steer();
    }

    /** Forgets the contradictions that no longer matter, and records the node ids. */
    void available() {
        fetched.clear();
        confirmIds();
    }

    void listChanged(MemberList list) {
        if (discovery == null && !ids.isDurable() && list.contains(self())) {
            warn(
                    "the builder",
                    MemberConflicts.unknownAfterRestart(view.own().members(), list)
                            .orElse(null));
        }
    }

    private void confirmIds() {
        try {
            ids.confirm(view.own());
        } catch (IOException e) {
            warn("the ids", "Cannot store the node ids: " + e + ". Trying again.");
        }
    }

    /** Logs a problem unless it is the subject's previous one. Null means that the subject has no problem. */
    void warn(String subject, @Nullable String text) {
        if (text == null) {
            warnings.remove(subject);
        } else if (!text.equals(warnings.put(subject, text))) {
            LOG.warn("{}", text);
        }
    }

    void onWorker(Runnable task, long delayMillis) {
        try {
            Futures.ignore(worker.schedule(guarded(task), delayMillis, TimeUnit.MILLISECONDS));
        } catch (RejectedExecutionException e) {
            LOG.debug("Ignored an event of the member list, because the node is closed");
        }
    }

    /** An exception would end a periodic task, and would not be logged. */
    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                if (!isClosed()) {
                    warn("the check", "Cannot check the member list: " + e);
                }
            }
        };
    }

    /** Stops the threads, and waits briefly until they no longer write to the data directory. */
    @Override
    public void close() {
        worker.shutdownNow();
        exchange.close();
        try {
            if (!worker.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("The member list is still being written while the node closes");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
