package carousel.service.cfg.internal;

import carousel.api.CorosyncStatus;
import carousel.api.cfg.NodeState;
import carousel.api.cfg.ReloadResult;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.NodeNames;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.Priority;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.internal.service.LoopCalls;
import carousel.api.service.NodeControl;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.common.log.Futures;
import carousel.text.Printable;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The cfg service (id 1). It carries reload, kill and shutdown requests and has no state to synchronise. */
final class CfgService extends AbstractClusterService {
    private static final int FUNCTIONS = 5;
    private static final Logger LOG = SubsystemLog.of("CFG");
    private static final Logger PROBLEM_LOG = SubsystemLog.ofProblems("CFG");
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final int MAX_QUEUED = 64;
    private static final int KILLED_EXIT_STATUS = 255;

    private final LoopCalls calls;

    /** Messages that the ring has not accepted yet. This field and those below are confined to the event loop. */
    private final Queue<ByteBuffer> sendQueue = new ArrayDeque<>();

    /** The results of local reload requests that have not completed yet. */
    private final Queue<CompletableFuture<ReloadResult>> reloads = new ArrayDeque<>();

    private List<Integer> members = List.of();

    /** Reload requests that the ring has delivered and that have not started yet, oldest first. */
    private final Queue<Reload> pending = new ArrayDeque<>();

    private @Nullable Reload current;

    private final CryptoPhases cryptoPhases =
            new CryptoPhases(phase -> send(CfgMessages.cryptoReconfig(phase)), this::reloadNext);

    private final ReloadKeys keys;

    CfgService(Executor results, ReloadKeys keys) {
        super(CfgMessages.SERVICE_ID, "cfg", "corosync configuration service");
        this.calls = new LoopCalls(results, "The node is not running.");
        this.keys = keys;
    }

    // ---- from any thread

    /** Runs a request on the event loop. The future fails if the node is not running. */
    <T> CompletableFuture<T> request(LoopCalls.Call<T> request) {
        return calls.call(request);
    }

    // ---- requests, on the event loop

    void reload(ServiceContext ring, CompletableFuture<ReloadResult> result) {
        if (send(CfgMessages.reload(ring.nodeId()), result)) {
            reloads.add(result);
        }
    }

    void nodes(ServiceContext ring, CompletableFuture<List<NodeState>> result) {
        NodeControl node = ring.control();
        List<NodeState> states =
                NodeStates.of(node.configuration(), node.status().links());
        calls.complete(result, states);
    }

    void addresses(ServiceContext ring, int nodeId, CompletableFuture<List<InetAddress>> result) {
        ring.control().configuration().nodes().stream()
                .filter(node -> node.nodeId() == nodeId)
                .findFirst()
                .ifPresentOrElse(
                        node -> calls.complete(
                                result, List.copyOf(node.addresses().values())),
                        () -> calls.fail(result, CorosyncStatus.NOT_EXIST, unknown(nodeId)));
    }

    static String unknown(int nodeId) {
        return "There is no node " + Integer.toUnsignedString(nodeId) + " in the nodelist.";
    }

    void killNode(ServiceContext ring, int nodeId, byte[] reason, CompletableFuture<@Nullable Void> result) {
        if (!members.contains(nodeId)) {
            calls.fail(
                    result,
                    CorosyncStatus.NOT_EXIST,
                    NodeNames.of(ring.control().configuration()).describe(nodeId) + " is not in the ring.");
        } else if (send(CfgMessages.killNode(nodeId, reason), result)) {
            calls.done(result);
        }
    }

    void shutDown(CompletableFuture<@Nullable Void> result) {
        if (send(CfgMessages.shutdown(), result)) {
            calls.done(result);
        }
    }

    private boolean send(ByteBuffer message, CompletableFuture<?> result) {
        if (sendQueue.size() >= MAX_QUEUED) {
            calls.fail(
                    result,
                    CorosyncStatus.TRY_AGAIN,
                    MAX_QUEUED + " requests are already queued for the ring; try again.");
            return false;
        }
        send(message);
        return true;
    }

    private void send(ByteBuffer message) {
        sendQueue.add(message);
        sendQueued();
    }

    private void sendQueued() {
        ServiceContext ring = calls.context();
        while (ring != null
                && !sendQueue.isEmpty()
                && ring.isSynchronised()
                && ring.multicast(sendQueue.element(), EMPTY)) {
            sendQueue.remove();
        }
    }

    // ---- called by the engine

    @Override
    public int functions() {
        return FUNCTIONS;
    }

    @Override
    public void attach(ServiceContext newContext) {
        calls.attach(newContext);
        cryptoPhases.attach(newContext);
        if (newContext.control().isCryptoChanging()) {
            // this service was restarted while the encryption key was changing, so rejoin that change
            cryptoPhases.begin();
        }
    }

    @Override
    public void detach() {
        calls.detach();
        sendQueue.clear();
        cryptoPhases.detach();
        pending.clear();
        current = null;
        reloads.forEach(
                result -> calls.fail(result, CorosyncStatus.LIBRARY, "The node stopped before the reload completed."));
        reloads.clear();
    }

    @Override
    public void deliver(int function, int senderNodeId, ByteBuffer message) {
        ServiceContext ring = calls.context();
        String error = CfgMessages.validate(function, message);
        if (error != null || ring == null) {
            LOG.warn(
                    "Dropped a malformed message of type {} from node {}: {}",
                    function,
                    Integer.toUnsignedString(senderNodeId),
                    error);
            return;
        }
        boolean own = senderNodeId == ring.nodeId();
        switch (function) {
            case CfgMessages.KILLNODE -> killed(ring, senderNodeId, message);
            case CfgMessages.SHUTDOWN -> shutDown(ring, senderNodeId, own);
            case CfgMessages.RELOAD -> reloaded(ring, senderNodeId);
            case CfgMessages.CRYPTO_RECONFIG -> cryptoPhases.received(CfgMessages.phase(message), senderNodeId);
            default -> {} // the remaining message type, ringreenable, has no effect in Corosync 3
        }
    }

    private static void killed(ServiceContext ring, int sender, ByteBuffer message) {
        if (CfgMessages.nodeId(message) == ring.nodeId()) {
            PROBLEM_LOG.info(
                    Priority.NOTICE,
                    "Killed by node {} : {}",
                    Integer.toUnsignedString(sender),
                    Printable.masked(CfgMessages.reason(message)));
            ring.control().exit(KILLED_EXIT_STATUS);
        }
    }

    private static void shutDown(ServiceContext ring, int sender, boolean own) {
        LOG.info(Priority.NOTICE, "Node {} was shut down by sysadmin", Integer.toUnsignedString(sender));
        if (own) {
            ring.control().shutDown();
        }
    }

    /**
     * Queues a delivered reload. All members see reloads in the same order and read their files on delivery, so they
     * apply the same versions even if some must wait. A reload waits until the previous key change has finished on all
     * members, because overlapping changes could leave them without a common key. It does not wait for other members'
     * DNS lookups.
     */
    private void reloaded(ServiceContext ring, int sender) {
        LOG.info(Priority.NOTICE, "Config reload requested by node {}", Integer.toUnsignedString(sender));
        if (current != null) {
            LOG.info("This reload is delayed, because an earlier reload is still resolving host names");
        } else if (cryptoPhases.isBusy() || !pending.isEmpty()) {
            LOG.info("This reload is delayed, because an earlier reload changed the encryption settings and not all"
                    + " nodes have switched yet");
        }
        pending.add(Reload.of(ring.control(), sender));
        reloadNext();
    }

    private void reloadNext() {
        ServiceContext ring = calls.context();
        while (ring != null && current == null && !pending.isEmpty() && !cryptoPhases.isBusy()) {
            begin(ring, pending.remove());
        }
    }

    private void begin(ServiceContext ring, Reload reload) {
        current = reload;
        keys.begin();
        CompletableFuture<ReloadPlan> change = reload.file().apply();
        if (change.isDone()) {
            end(ring, reload, change);
            return;
        }
        LOG.debug("Resolving host names for the reload");
        if (ring.control().isCryptoChanging()) {
            cryptoPhases.expect();
        }
        Futures.whenDone(change, LOG, "Finishing the reload", (plan, failure) -> {
            if (reload.equals(current)) {
                end(ring, reload, change);
                reloadNext();
            }
        });
    }

    private void end(ServiceContext ring, Reload reload, CompletableFuture<ReloadPlan> change) {
        ReloadResult result;
        try {
            result = applied(change.join());
        } catch (CompletionException e) {
            result = rejected(reload, e.getCause());
        }
        current = null;
        keys.end(result);
        CompletableFuture<ReloadResult> localRequest = reload.sender() == ring.nodeId() ? reloads.poll() : null;
        if (localRequest != null) {
            calls.complete(localRequest, result);
        }
    }

    private ReloadResult applied(ReloadPlan change) {
        change.notices().forEach(notice -> LOG.info(Priority.NOTICE, "{}", notice));
        change.next().warnings().forEach(warning -> LOG.warn("{}", warning));
        if (change.cryptoChanged()) {
            cryptoPhases.begin();
        }
        return ReloadReport.of(change);
    }

    private ReloadResult rejected(Reload reload, @Nullable Throwable cause) {
        if (cryptoPhases.withdraw()) {
            reload.file().forgetKey();
        }
        List<ConfigurationProblem> problems = cause instanceof ConfigurationException invalid
                ? invalid.problems()
                : List.of(new ConfigurationProblem("", 0, String.valueOf(cause), ""));
        problems.forEach(problem -> LOG.error("Unable to reload config file: {}", problem));
        return new ReloadResult(problems, List.of(), List.of());
    }

    @Override
    public boolean needsBarrier() {
        return false;
    }

    @Override
    public void syncInit(List<Integer> transitional, List<Integer> newMembers, RingId ring) {
        members = List.copyOf(newMembers);
        cryptoPhases.members(members);
    }

    @Override
    public void synchronised() {
        sendQueued();
    }

    @Override
    public void sendQueueAvailable() {
        sendQueued();
    }
}
