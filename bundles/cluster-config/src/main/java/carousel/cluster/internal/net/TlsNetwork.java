package carousel.cluster.internal.net;

import carousel.api.process.ThreadPools;
import carousel.cluster.internal.protocol.MemberReplies;
import carousel.cluster.internal.protocol.MemberReply;
import carousel.cluster.internal.protocol.MemberRequest;
import carousel.cluster.internal.protocol.Network;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterMember;
import carousel.cluster.internal.store.Revision;
import carousel.common.certificate.NodeIdentity;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Sends requests to all addressed members concurrently. The steps of one operation share connections. Thread-safe. */
public final class TlsNetwork implements Network, AutoCloseable {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);

    /** Lets a monitoring check report a frozen member before the check's own timeout. */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(12);

    /** The timeout for the other requests. It allows for a slow disk, name resolution and a change of the ring. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);

    private final NodeIdentity identity;
    private final Function<MemberRequest, MemberReply> local;
    private final ExecutorService threads = ThreadPools.cached("carousel-cluster-call");

    /** The connections that no request is using, by the peer's fingerprint. */
    private final Map<String, TlsConnection> idle = new ConcurrentHashMap<>();

    /** @param local executes the requests to this node */
    public TlsNetwork(NodeIdentity identity, Function<MemberRequest, MemberReply> local) {
        this.identity = identity;
        this.local = local;
    }

    @Override
    public MemberReplies call(Revision revision, Collection<Integer> nodeIds, MemberRequest request) {
        return collect(revision, nodeIds, member -> start(revision, member, request));
    }

    /** Requests the status of all members. It waits only once for a frozen member, however many addresses that has. */
    public MemberReplies query(Revision revision) {
        MemberRequest request = MemberRequest.of(MemberRequest.Kind.STATUS, revision);
        MemberReply silence = MemberReply.unreachable("No response on TCP port " + revision.port() + ".");
        return collect(
                revision,
                revision.memberIds(),
                member -> start(revision, member, request)
                        .completeOnTimeout(silence, QUERY_TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }

    private static MemberReplies collect(
            Revision revision,
            Collection<Integer> nodeIds,
            Function<ClusterMember, CompletableFuture<MemberReply>> call) {
        Map<Integer, CompletableFuture<MemberReply>> calls = new TreeMap<>();
        nodeIds.forEach(id -> calls.put(id, call.apply(revision.member(id).orElseThrow())));
        SortedMap<Integer, MemberReply> replies = new TreeMap<>();
        calls.forEach((id, reply) -> replies.put(id, reply.join()));
        return new MemberReplies(revision, replies);
    }

    @Override
    public Bytes sign(Bytes message) {
        return new Bytes(identity.sign(message.array()));
    }

    @Override
    public Optional<String> signerOf(Bytes message, Bytes signature) {
        return NodeIdentity.signerOf(message.array(), signature.array());
    }

    private CompletableFuture<MemberReply> start(Revision revision, ClusterMember member, MemberRequest request) {
        boolean isQuery = request.kind() == MemberRequest.Kind.STATUS || request.kind() == MemberRequest.Kind.HISTORY;
        Duration timeout = isQuery ? STATUS_TIMEOUT : STEP_TIMEOUT;
        try {
            if (member.fingerprint().equals(identity.fingerprint())) {
                return CompletableFuture.supplyAsync(() -> local.apply(request), threads)
                        .completeOnTimeout(
                                MemberReply.unreachable("No response; its disk may be stalled."),
                                timeout.toSeconds(),
                                TimeUnit.SECONDS);
            }
            return CompletableFuture.supplyAsync(() -> send(revision, member, request, timeout), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(MemberReply.unreachable("The local node is stopping."));
        }
    }

    private MemberReply send(Revision revision, ClusterMember member, MemberRequest request, Duration timeout) {
        Set<String> reasons = new LinkedHashSet<>();
        TlsConnection open = idle.remove(member.fingerprint());
        if (open != null) {
            try {
                return exchange(open, request, timeout);
            } catch (IOException e) {
                reasons.add(TlsConnection.reason(e)); // The peer may have restarted. Repeating a request is harmless.
            }
        }
        for (String address : revision.node(member.id()).addresses().values()) {
            try {
                return exchange(
                        TlsConnection.open(address, revision.port(), identity, member.fingerprint()), request, timeout);
            } catch (IOException e) {
                reasons.add(TlsConnection.reason(e));
            }
        }
        return MemberReply.unreachable(
                "Not reachable on TCP port " + revision.port() + " (" + String.join("; ", reasons) + ").");
    }

    private MemberReply exchange(TlsConnection connection, MemberRequest request, Duration timeout) throws IOException {
        boolean isKept = false;
        try {
            MemberReply reply = connection.exchange(request, MemberReply::read, timeout);
            isKept = reply.isOk()
                    && !threads.isShutdown()
                    && idle.putIfAbsent(connection.fingerprint(), connection) == null;
            return reply;
        } finally {
            if (!isKept) {
                connection.close();
            }
        }
    }

    /** Closes the unused connections at the end of an operation. */
    public void disconnect() {
        idle.forEach((fingerprint, connection) -> {
            if (idle.remove(fingerprint, connection)) {
                connection.close();
            }
        });
    }

    @Override
    public void close() {
        threads.shutdown();
        disconnect();
    }
}
