package carousel.cluster.internal;

import carousel.cluster.internal.net.AdmissionRequest;
import carousel.cluster.internal.net.JoinToken;
import carousel.cluster.internal.net.LocalAddresses;
import carousel.cluster.internal.net.TlsConnection;
import carousel.cluster.internal.net.TlsListener;
import carousel.cluster.internal.net.TlsNetwork;
import carousel.cluster.internal.net.Tokens;
import carousel.cluster.internal.protocol.Change;
import carousel.cluster.internal.protocol.ChangeCoordinator;
import carousel.cluster.internal.protocol.ChangeParticipant;
import carousel.cluster.internal.protocol.ChangeResult;
import carousel.cluster.internal.protocol.MemberReplies;
import carousel.cluster.internal.protocol.MemberReply;
import carousel.cluster.internal.protocol.MemberRequest;
import carousel.cluster.internal.protocol.NodeRuntime;
import carousel.cluster.internal.protocol.WitnessRules;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import carousel.common.certificate.NodeIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the change protocol on a member: its two listeners, its commands and the recovery in the background. It has no
 * timer while all members are up to date and no token is valid. Thread-safe.
 */
public final class ManagedNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");

    /** How long an initiator has to finish its change, and the ring to settle, before this node intervenes. */
    private static final long GRACE_MILLIS = 3_000;

    private static final long MIN_RETRY_MILLIS = 500;
    private static final long MAX_RETRY_MILLIS = 30_000;
    private static final long LOCK_TIMEOUT_SECONDS = 60;
    private static final long STATUS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final NodeStore store;
    private final NodeRuntime host;
    private final NodeIdentity identity;
    private final ChangeParticipant participant;
    private final TlsNetwork network;
    private final ChangeCoordinator coordinator;
    private final Tokens tokens;
    private final TlsListener memberListener;
    private final TlsListener joinListener;

    /** Rejects a second command, whereas a command waits for the recovery through {@link #coordinatorLock}. */
    private final Semaphore commandPermit = new Semaphore(1);

    private final ReentrantLock coordinatorLock = new ReentrantLock(true);
    private final Alarm recovery = new Alarm("carousel-cluster-recovery", this::recover);
    private final Alarm listenerUpdate = new Alarm("carousel-cluster-listeners", this::updateListeners);
    private final CountDownLatch firstRecovery = new CountDownLatch(1);
    private final AtomicLong retryMillis = new AtomicLong(MIN_RETRY_MILLIS);
    private volatile String recoveryProblem = "";
    private volatile List<String> listenerProblems = List.of();

    ManagedNode(NodeStore store, MemberState state, NodeRuntime host) throws ClusterException {
        this.store = store;
        this.host = host;
        try {
            identity = NodeIdentity.decode(state.local().identity().array());
        } catch (GeneralSecurityException e) {
            throw new ClusterException("Cannot use the TLS key in " + store.stateFile() + ": " + e.getMessage());
        }
        participant = new ChangeParticipant(store, state, host);
        String fingerprint = identity.fingerprint();
        network = new TlsNetwork(identity, request -> handle(fingerprint, request));
        coordinator = new ChangeCoordinator(participant, network, host, new SecureRandom());
        tokens = new Tokens(store, System::currentTimeMillis);
        memberListener = new TlsListener(identity, TlsListener.Limits.MEMBERS, this::serveMember);
        joinListener = new TlsListener(identity, TlsListener.Limits.JOIN, new JoinHandler(this, store, host));
    }

    /** Completes an interrupted installation, opens the listeners and begins to catch up. */
    void start() {
        try {
            tokens.load();
        } catch (ClusterException e) {
            LOG.warn("{}", e.reason());
        }
        handle(identity.fingerprint(), MemberRequest.of(MemberRequest.Kind.COMMIT, participant.committed()));
        recovery.within(0);
    }

    /** Waits until the node has tried once to fetch the newest configuration, or until the timeout. */
    void awaitCatchUp(Duration timeout) throws InterruptedException {
        if (!firstRecovery.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            LOG.info("The node starts with its own corosync.conf, because some members have not responded yet");
        }
    }

    public ChangeParticipant participant() {
        return participant;
    }

    public Tokens tokens() {
        return tokens;
    }

    /** Schedules a comparison with the other members. A node that missed a key change notices only that they left. */
    void ringChanged() {
        retryMillis.set(MIN_RETRY_MILLIS);
        recovery.within(participant.isVoter() && waitingWitnesses().isEmpty() ? GRACE_MILLIS : 0);
    }

    /** Returns the witnesses that wait for a server to request their vote. */
    private List<Integer> waitingWitnesses() {
        Revision current = participant.committed();
        return current.witnessIds().stream()
                .filter(id ->
                        current.member(id).filter(member -> !member.isVoter()).isPresent())
                .toList();
    }

    private void serveMember(TlsConnection connection, Runnable authenticated) throws IOException {
        Revision current = participant.committed();
        if (!current.trusts(connection.fingerprint())) {
            connection.receive(
                    in -> "", AdmissionRequest.MAX_BYTES); // Closing with unread data would discard the reply.
            connection.send(MemberReply.unknownSender(current.sequence()));
            recovery.within(MAX_RETRY_MILLIS); // The peer may have joined while this node was away.
            return;
        }
        authenticated.run();
        while (true) {
            connection.send(
                    handle(connection.fingerprint(), connection.receive(MemberRequest::read, ClusterCodec.MAX_BYTES)));
        }
    }

    private MemberReply handle(String fingerprint, MemberRequest request) {
        MemberReply reply = participant.handle(fingerprint, request);
        if (request.kind() == MemberRequest.Kind.COMMIT) {
            updateListeners();
        }
        boolean isChange = request.kind() == MemberRequest.Kind.ACCEPT || request.kind() == MemberRequest.Kind.COMMIT;
        if (isChange && reply.isOk() && !fingerprint.equals(identity.fingerprint())) {
            recovery.within(GRACE_MILLIS);
        }
        return reply;
    }

    /** Makes a change; see {@link ChangeCoordinator#change}. */
    public ChangeResult change(Change change, Consumer<String> preview, Consumer<String> output)
            throws ClusterException {
        if (!commandPermit.tryAcquire()) {
            throw new ClusterException(ChangeParticipant.CONCURRENT_CHANGE);
        }
        try {
            return coordinate(() -> coordinator.change(change, preview, output));
        } finally {
            commandPermit.release();
            recovery.within(GRACE_MILLIS);
        }
    }

    /** Returns the newest revision of the cluster; see {@link ChangeCoordinator#newest}. */
    public Revision newest(boolean isForced, String advice) throws ClusterException {
        return coordinate(() -> coordinator.newest(isForced, advice));
    }

    private interface Operation<T> {
        T run() throws ClusterException;
    }

    private <T> T coordinate(Operation<T> operation) throws ClusterException {
        try {
            if (!coordinatorLock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new ClusterException(ChangeParticipant.CONCURRENT_CHANGE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("The command was interrupted. Nothing was changed.");
        }
        try {
            return operation.run();
        } finally {
            coordinatorLock.unlock();
            network.disconnect();
        }
    }

    private void recover() {
        boolean isSettled = false;
        coordinatorLock.lock();
        try {
            MemberReplies status = coordinator.recover();
            Revision current = participant.committed();
            isSettled = participant.isVoter()
                    && waitingWitnesses().isEmpty()
                    && participant.state().vote().accepted() == null
                    && status.where(reply -> !reply.isUpToDate(current)).isEmpty();
            boolean isAlone = status.succeeded().size() <= 1
                    && current.voterIds().stream()
                            .anyMatch(id -> id != participant.nodeId() && !host.hasStoppedCleanly(id));
            report(
                    isAlone
                            ? "This node reaches no other member on TCP port " + current.port()
                                    + ", so its configuration may be outdated. If they are running, check the firewall."
                                    + " If they all have new addresses or joined after this node stopped, remove this "
                                    + "node there and join it again with --force."
                            : "");
            firstRecovery.countDown(); // The node's start does not wait for the history.
            coordinator.completeHistory(status);
        } catch (ClusterException e) {
            report(e.reason());
        } finally {
            coordinatorLock.unlock();
            network.disconnect();
            firstRecovery.countDown();
            if (!isSettled && !participant.isRetired()) {
                // The random part keeps two nodes from interrupting each other's ballots repeatedly.
                long delayMillis = retryMillis.getAndUpdate(millis -> Math.min(2 * millis, MAX_RETRY_MILLIS));
                recovery.within(ThreadLocalRandom.current().nextLong(delayMillis / 2, delayMillis));
            } else {
                retryMillis.set(MIN_RETRY_MILLIS);
            }
        }
        updateListeners();
    }

    private void report(String problem) {
        if (!problem.isEmpty()
                && !problem.equals(recoveryProblem)
                && !recovery.isClosed()
                && !participant.isRetired()) {
            LOG.warn("Cannot synchronise the cluster's configuration yet. {}", problem.replaceAll("\n *", " "));
        }
        recoveryProblem = problem;
    }

    /** Makes the listeners follow this node's addresses, and closes the join listener when no token is valid. */
    public synchronized void updateListeners() {
        Revision current = participant.committed();
        List<String> problems = new ArrayList<>();
        List<InetAddress> addresses = new ArrayList<>();
        if (!participant.isRetired()) {
            for (String address : current.node(participant.nodeId()).addresses().values()) {
                try {
                    addresses.addAll(LocalAddresses.resolve(address));
                } catch (ClusterException e) {
                    problems.add(e.reason() + " " + store.adviceForClone(current.name(participant.nodeId())));
                }
            }
        }
        List<Long> remainingMillis = tokens.remainingMillis();
        problems.addAll(memberListener.listen(addresses, current.port()));
        problems.addAll(joinListener.listen(remainingMillis.isEmpty() ? List.of() : addresses, current.joinPort()));
        // The upper bound lets the listener notice a step of the wall clock.
        remainingMillis.forEach(millis -> listenerUpdate.within(Math.min(millis, MAX_RETRY_MILLIS)));
        if (!problems.isEmpty()) {
            listenerUpdate.within(GRACE_MILLIS);
        }
        problems.stream()
                .filter(problem -> !listenerProblems.contains(problem))
                .forEach(problem -> LOG.warn("{} The node keeps trying.", problem));
        listenerProblems = problems;
    }

    /** Throws on a witness. This only gives the user a clear message, because the other nodes enforce the rule. */
    public void requireServer() throws ClusterException {
        WitnessRules.requireServer(participant.committed(), participant.nodeId());
    }

    public JoinToken issueToken(Duration lifetime) throws ClusterException {
        requireServer();
        JoinToken token = tokens.issue(identity.fingerprint(), lifetime);
        updateListeners();
        return token;
    }

    public List<String> listenerProblems() {
        return listenerProblems;
    }

    public ClusterStatus status() {
        return awaitSettled(Duration.ZERO);
    }

    /** Returns the status as soon as it is settled, or after the timeout. */
    public ClusterStatus awaitSettled(Duration timeout) {
        long startNanos = System.nanoTime();
        ClusterStatus status = query();
        while (!status.isSettled()
                && System.nanoTime() - startNanos < timeout.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(STATUS_INTERVAL_NANOS);
            status = query();
        }
        network.disconnect();
        return status;
    }

    /** Queries all members, and prompts the recovery if one of them is outdated. */
    private ClusterStatus query() {
        Revision current = participant.committed();
        MemberReplies replies = network.query(current);

        List<String> problems = new ArrayList<>(listenerProblems);
        String problem = recoveryProblem;
        boolean isUnsettled = !participant.isVoter()
                || !replies.where(reply ->
                                !reply.isUpToDate(current) || reply.progress().acceptedBallot() != 0)
                        .isEmpty();
        if (isUnsettled) {
            recovery.within(GRACE_MILLIS);
            if (!problem.isEmpty()) {
                problems.add(problem);
            }
        }
        return new ClusterStatus(
                replies,
                participant.nodeId(),
                host.ring(),
                tokens.remainingMillis().size(),
                problems);
    }

    @Override
    public void close() {
        recovery.close();
        listenerUpdate.close();
        joinListener.close();
        memberListener.close();
        network.close();
    }
}
