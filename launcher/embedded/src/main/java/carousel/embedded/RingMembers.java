package carousel.embedded;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.node.Node;
import carousel.api.process.ThreadPools;
import carousel.api.totem.RingId;
import carousel.framework.ConfigurationText.Member;
import carousel.text.group.RejoiningSession;
import carousel.text.log.Futures;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the member list of a node that a builder has started. Connects {@link ListAgreement} to the node, its files and
 * {@link ListExchange}, on a thread of its own. The methods for a running node are thread-safe and do not block.
 */
final class RingMembers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Carousel.class);
    private static final String GROUP = "carousel.members";

    /** How long a starting node waits for the others' lists. It keeps asking after it has started. */
    private static final long FIRST_FETCH_MILLIS = 1500;

    private static final long TICK_MILLIS = 2000;
    private static final long RELOAD_TIMEOUT_SECONDS = 60;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final MemberList configured;
    private final Member self;
    private final @Nullable String service;
    private final NodeFiles files;
    private final ListExchange exchange;
    private final Duration timeout;
    private final ScheduledThreadPoolExecutor worker = ThreadPools.timer("carousel-members");

    /** The futures that {@link #close} must fail. */
    private final Set<CompletableFuture<Void>> pending = ConcurrentHashMap.newKeySet();

    /** The latest warning for each subject, so that a lasting problem is logged once. */
    private final Map<String, String> warnings = new ConcurrentHashMap<>();

    /** The list that the node has stored. */
    private volatile MemberList list;

    /** Describes the last fetched list that lacks this node; null if there is none or the node has a majority. */
    private volatile @Nullable String rejection;

    private volatile boolean hasSeenOtherList;

    /** Null until the node runs. Only the worker calls it. */
    private volatile @Nullable ListAgreement agreement;

    /**
     * @param configured the builder's list
     * @param service the DNS name that has the addresses of all running nodes, or null if there is none
     */
    RingMembers(
            MemberList configured,
            Member self,
            @Nullable String service,
            NodeFiles files,
            ListExchange exchange,
            Duration timeout) {
        this.configured = configured;
        this.self = self;
        this.service = service;
        this.files = files;
        this.exchange = exchange;
        this.timeout = timeout;
        list = configured;
    }

    /**
     * Finds the newest list among the builder's, the stored one and those of running nodes, and writes the node's
     * configuration. Blocks.
     *
     * @param server the socket on which to serve the list, or null if there is none
     */
    void prepare(@Nullable ServerSocket server) throws IOException {
        list = files.load(configured.cluster()).orElse(configured);
        if (server != null) {
            exchange.serve(server, () -> list);
        }
        Map<MemberList, String> fetched = new ConcurrentHashMap<>();
        exchange.fetch(sources(Set.of(self.id())), (host, theirs) -> fetched.put(theirs, host))
                .completeOnTimeout(null, FIRST_FETCH_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        MemberList newest = list;
        for (MemberList theirs : fetched.keySet()) {
            newest = theirs.supersedes(newest) ? theirs : newest;
        }
        if (!newest.equals(list)) {
            files.store(newest);
            list = newest;
        }
        if (list.version() > 0) {
            LOG.info("The members have been changed at run time and are {}", list);
        }
        fetched.forEach((theirs, host) -> compare(host, theirs));
        files.writeConfiguration(list, self);
    }

    /** Begins to follow the changes of the list, once the node runs. */
    void attach(Cpg cpg, Node node) {
        Running running = new Running(node);
        ListAgreement started = new ListAgreement(self.id(), list, running, System::nanoTime, timeout);
        agreement = started;
        RejoiningSession session = new RejoiningSession(new Listener(started), this::onWorkerLater, LOG);
        running.session = session;
        JoinRequest request = JoinRequest.of(GROUP).withExecutor(this::onWorker).withCurrentRing();
        session.join(listener -> cpg.join(request, listener));
        var unused = worker.scheduleWithFixedDelay(() -> tick(started, running), 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the ids of the builder's list. With discovery, a pod beyond the initial size is not among them. */
    SortedSet<Integer> initialIds() {
        return Collections.unmodifiableSortedSet(
                new TreeSet<>(configured.addresses().keySet()));
    }

    /**
     * Returns whether this node knows of no list other than the builder's. If it does, a majority of the builder's list
     * may not be a majority of the cluster.
     */
    boolean isOriginal() {
        return list.version() == 0 && !hasSeenOtherList;
    }

    /** Returns the addresses of all members by node id. */
    SortedMap<Integer, List<String>> current() {
        return list.addresses();
    }

    /**
     * Adds a node to the list of all members. The node need not run yet. Adding it again changes nothing.
     *
     * @return a future that completes when all nodes of the ring have stored the list and this node has applied it. The
     *     list is unchanged if it fails with {@link IllegalArgumentException}, TRY_AGAIN or NOT_SUPPORTED. The outcome is
     *     unknown if it fails with {@link TimeoutException} or LIBRARY
     */
    CompletableFuture<Void> add(int id, List<String> addresses) {
        List<String> copy = List.copyOf(addresses);
        return change(before -> before.add(id, copy));
    }

    /** Removes a node, which may be this one, from the list of all members. The result is that of {@link #add}. */
    CompletableFuture<Void> remove(int id) {
        return change(before -> before.remove(id));
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    private CompletableFuture<Void> change(UnaryOperator<MemberList> edit) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        pending.add(result);
        try {
            worker.execute(() -> Objects.requireNonNull(agreement).request(edit, result));
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(closed());
        }
        return result.whenComplete((nothing, failure) -> pending.remove(result));
    }

    private static CorosyncException closed() {
        return new CorosyncException(
                CorosyncStatus.LIBRARY, "The node was closed. The change of the members may still take effect.");
    }

    /** Returns why the members do not accept this node, or empty if no such reason is known. */
    Optional<String> conflict() {
        MemberList own = list;
        return own.contains(self) ? Optional.ofNullable(rejection) : Optional.of(notListed("The cluster", own));
    }

    private String notListed(String holder, MemberList theirs) {
        return holder + " has the members " + theirs + ", which do not include this node (" + self.id() + "="
                + String.join("/", self.addresses())
                + "). The node stays alone until a member calls ClusterNode.addMember for it.";
    }

    /** Returns the hosts to ask: the members outside the ring and, without a majority, all other known hosts too. */
    private Set<String> sources(Set<Integer> ring) {
        Set<String> hosts = new HashSet<>();
        MemberList own = list;
        own.members().stream()
                .filter(member -> !ring.contains(member.id()))
                .forEach(member -> hosts.add(member.name()));
        if (!hasMajority(own, ring) || !own.contains(self)) {
            configured.members().forEach(member -> hosts.add(member.name()));
            if (service != null) {
                hosts.add(service);
            }
        }
        hosts.remove(self.name());
        return hosts;
    }

    private static boolean hasMajority(MemberList members, Set<Integer> ring) {
        return 2 * ring.stream().filter(members.addresses()::containsKey).count()
                > members.addresses().size();
    }

    /** Reports a fetched list that conflicts with this node's list. */
    private void compare(String host, MemberList theirs) {
        MemberList own = list;
        if (own.version() == 0 && theirs.version() == 0 && !theirs.equals(own)) {
            hasSeenOtherList = true;
            warn(
                    host,
                    host + " was started with the members " + theirs + ", but this node with " + own
                            + ". Give all nodes the same members, and change them with ClusterNode.addMember and removeMember.");
        }
        if (!theirs.contains(self)) {
            rejection = notListed("Another node", theirs);
        }
    }

    private void warn(String subject, String text) {
        if (!text.equals(warnings.put(subject, text))) {
            LOG.warn("{}", text);
        }
    }

    private void tick(ListAgreement running, Running node) {
        try {
            running.advance();
            node.leaveIfRemoved(); // The node may have rejoined before the members dropped their links to it.
            if (hasMajority(list, running.ring())) {
                rejection = null;
            }
            conflict().ifPresent(reason -> warn("the conflict", reason));
            var unused = exchange.fetch(
                    sources(running.ring()),
                    (host, theirs) -> onWorker(() -> {
                        running.learned(theirs);
                        compare(host, theirs);
                    }));
        } catch (RuntimeException e) {
            if (!worker.isShutdown()) { // An exception would end the periodic task.
                LOG.warn("Cannot check the member list", e);
            }
        }
    }

    private void onWorker(Runnable task) {
        try {
            worker.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("Ignored an event of the member list, because the node is closed");
        }
    }

    private void onWorkerLater(Runnable task, long delayNanos) {
        try {
            Futures.ignore(worker.schedule(
                    Futures.loggingFailure(LOG, "Joining the member list's group", task),
                    delayNanos,
                    TimeUnit.NANOSECONDS));
        } catch (RejectedExecutionException e) {
            LOG.debug("The member list's group is not joined again, because the node is closed");
        }
    }

    /** Stops the threads, and waits briefly until they no longer write to the data directory. */
    @Override
    public void close() {
        worker.shutdownNow();
        exchange.close();
        List.copyOf(pending).forEach(result -> result.completeExceptionally(closed()));
        try {
            if (!worker.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("The member list is still being written while the node closes");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Carries out the agreement's actions. A failed action is logged, and the agreement repeats it. */
    private final class Running implements ListAgreement.Node {
        private final Node node;

        /** Set before the group is joined. Its listener needs the agreement, which needs this object. */
        private volatile @Nullable RejoiningSession session;

        private MemberList applied = list;

        /** Whether this node was removed while it ran. A new node that waits to be added is not listed either. */
        private boolean wasRemoved;

        Running(Node node) {
            this.node = node;
        }

        @Override
        public void send(ListAgreement.Message type, MemberList sent) {
            byte[] content = sent.encode();
            ByteBuffer message = ByteBuffer.allocate(1 + content.length)
                    .put(type.code)
                    .put(content)
                    .flip();
            var unused = Objects.requireNonNull(session).multicast(message).exceptionally(failure -> {
                LOG.debug("Cannot send the member list: {}", failure.toString());
                return null;
            });
        }

        @Override
        public boolean store(MemberList newest) {
            try {
                files.store(newest);
                files.writeConfiguration(newest, self);
            } catch (IOException e) {
                warn("the disk", "Cannot store the members " + newest + ": " + e + ". Trying again.");
                return false;
            }
            list = newest;
            rejection = null;
            return true;
        }

        @Override
        public boolean apply(MemberList stored) {
            try {
                node.reloadLocally().get(RELOAD_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                LOG.info("The members are now {}", stored);
                applied.addresses().keySet().stream()
                        .filter(id -> !stored.addresses().containsKey(id))
                        .forEach(this::exclude);
                wasRemoved = !stored.contains(self) && (wasRemoved || applied.contains(self));
                applied = stored;
                leaveIfRemoved();
                return true;
            } catch (ExecutionException | TimeoutException e) {
                warn("the reload", "Cannot apply the members " + stored + ": " + e.getMessage() + ". Trying again.");
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return false;
        }

        /** Ends a removed node's part in the ring, so that it reports the loss of its locks without delay. */
        void leaveIfRemoved() {
            if (wasRemoved && !list.contains(self)) {
                exclude(self.id());
                // The first call does nothing if the node uses Corosync's failure detection.
                list.addresses().keySet().forEach(this::exclude);
            }
        }

        private void exclude(int id) {
            var unused = node.excludeMember(id).exceptionally(failure -> {
                LOG.debug("Node {} stays in the ring until the failure timeout: {}", id, failure.toString());
                return null;
            });
        }
    }

    /** Passes the group's events to the agreement. */
    private final class Listener implements GroupListener {
        private final ListAgreement running;

        Listener(ListAgreement running) {
            this.running = running;
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            int code = message.hasRemaining() ? message.get() : -1;
            byte[] content = new byte[message.remaining()];
            message.get(content);
            for (ListAgreement.Message type : ListAgreement.Message.values()) {
                // A satellite can join any group, but must not change the ring.
                if (type.code == code && isRingNode(sender.nodeId())) {
                    try {
                        MemberList theirs = MemberList.decode(content);
                        if (!theirs.cluster().equals(configured.cluster())) {
                            throw new IOException("it belongs to the cluster " + theirs.cluster());
                        }
                        running.delivered(sender.nodeId(), type, theirs);
                        compare("Node " + sender.nodeId(), theirs);
                    } catch (IOException e) {
                        warn("a message", "Ignored a message from " + sender + ": " + e.getMessage());
                    }
                }
            }
        }

        private boolean isRingNode(int nodeId) {
            return nodeId == self.id()
                    || running.ring().contains(nodeId)
                    || list.addresses().containsKey(nodeId);
        }

        @Override
        public void membershipChanged(GroupChange change) {
            running.groupChanged(change.members().stream()
                    .map(GroupMember::nodeId)
                    .filter(this::isRingNode)
                    .toList());
        }

        @Override
        public void ringChanged(RingId ring, List<Integer> members) {
            running.ringChanged(members);
        }

        @Override
        public void sessionEnded(String reason) {
            LOG.debug("The member list's group session has ended and will be opened again: {}", reason);
            running.groupChanged(List.of());
        }
    }
}
