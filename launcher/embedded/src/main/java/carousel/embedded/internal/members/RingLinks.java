package carousel.embedded.internal.members;

import carousel.api.knet.LinkStatus;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.common.log.Futures;
import carousel.embedded.internal.LibraryLog;
import carousel.framework.ConfigurationText.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes a running node's links follow the member list. Only one thread may call {@link #advance}.
 *
 * <p>The removal of a running node is a hand-over. That node first revokes its locks and leaves the process group, and
 * only then the ring. The others keep their links to it until it has left. If they dropped the links earlier, its
 * session would end by its lease, and the next holders could start while its callbacks still run.
 */
final class RingLinks {
    private static final Logger LOG = LibraryLog.LOGGER;
    private static final long TIMEOUT_SECONDS = 60;

    /** The time that a removed node gets to learn of its removal and to leave, in addition to its revocations. */
    private static final Duration LEAVE_TIME = Duration.ofSeconds(5);

    private final Node node;
    private final HostedCoordinator coordinator;
    private final NodeFiles files;
    private final Member self;
    private final Duration revocationTimeout;

    /** The last list that has taken effect completely. */
    private volatile MemberList applied;

    /** The nodelist of the running configuration. It always contains this node. */
    private MemberList running;

    private MemberList target;
    private long targetSinceNanos;

    /** Null unless this node was removed while it ran. A new node that waits to be added is not listed either. */
    private @Nullable CompletableFuture<Void> withdrawal;

    /** @param initial the list with which the node has started */
    RingLinks(
            Node node,
            HostedCoordinator coordinator,
            NodeFiles files,
            Member self,
            MemberList initial,
            Duration revocationTimeout) {
        this.node = node;
        this.coordinator = coordinator;
        this.files = files;
        this.self = self;
        this.revocationTimeout = revocationTimeout;
        applied = initial;
        target = initial;
        running = initial.including(self);
    }

    MemberList applied() {
        return applied;
    }

    RingStatus ring() throws ExecutionException, TimeoutException, InterruptedException {
        return node.status().get(TIMEOUT_SECONDS, TimeUnit.SECONDS).ring();
    }

    /** Returns the nodes of the ring, and those of the given ones, to which no link is up. */
    SortedSet<Integer> withoutLink(Collection<Integer> others)
            throws ExecutionException, TimeoutException, InterruptedException {
        NodeStatus status = node.status().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        SortedSet<Integer> nodes = new TreeSet<>(others);
        nodes.addAll(status.ring().members());
        nodes.remove(self.id());
        status.links().stream().filter(LinkStatus::connected).forEach(link -> nodes.remove(link.hostId()));
        return nodes;
    }

    /** Takes the steps toward a list that are possible now. Returns false while it waits for a hand-over. */
    boolean advance(MemberList list) throws IOException, ExecutionException, TimeoutException, InterruptedException {
        if (!list.equals(target)) {
            target = list;
            targetSinceNanos = System.nanoTime();
        }
        if (!list.equals(applied)) {
            if (awaitsHandOver(list)) {
                return false;
            }
            reloadInSteps(list.including(self));
            LOG.info("The members are now {}", list);
        }
        if (withdrawal != null && list.contains(self)) {
            withdrawal = null;
            coordinator.rejoin();
        } else if (withdrawal != null && ring().members().size() > 1) {
            // This repeats, because the node may have rejoined the ring before the members dropped their links to it.
            exclude(self.id());
            // The first call does nothing if the node uses Corosync's failure detection.
            list.ids().forEach(this::exclude);
        }
        applied = list;
        return true;
    }

    private boolean awaitsHandOver(MemberList list) throws ExecutionException, TimeoutException, InterruptedException {
        if (withdrawal == null && applied.contains(self) && !list.contains(self)) {
            withdrawal = coordinator.withdraw(MemberConflicts.notListed("The cluster", list, self));
        }
        if (withdrawal != null && !withdrawal.isDone()) {
            return true;
        }
        Duration waited = Duration.ofNanos(System.nanoTime() - targetSinceNanos);
        if (waited.minus(LEAVE_TIME).compareTo(revocationTimeout) >= 0) {
            return false;
        }
        if (withdrawal != null) {
            // The replica leaves the group on its own thread, and its farewell must be sent before the ring is left.
            return !coordinator.replica().status().members().isEmpty();
        }
        List<Integer> leaving = removedOrMoved(list.including(self));
        RingStatus ring = ring();
        // Nodes that have just started cannot install a ring without a configured node (protocol rule O-5). So a ring
        // that breaks up after the node has left the process group counts as its departure.
        return !Collections.disjoint(leaving, ring.members())
                && (ring.state() == RingState.OPERATIONAL
                        || coordinator.replica().status().members().stream()
                                .anyMatch(member -> leaving.contains(member.nodeId())));
    }

    private List<Integer> removedOrMoved(MemberList next) {
        return running.members().stream()
                .filter(member -> !next.contains(member))
                .map(Member::id)
                .toList();
    }

    /** A reload cannot change a node's address, so a node that has moved is first removed and then added. */
    private void reloadInSteps(MemberList next)
            throws IOException, ExecutionException, TimeoutException, InterruptedException {
        List<Integer> gone = removedOrMoved(next);
        MemberList withoutMoved = next.without(gone);
        reload(withoutMoved);
        gone.forEach(this::exclude);
        if (!withoutMoved.equals(next)) {
            reload(next);
        }
    }

    private void reload(MemberList next)
            throws IOException, ExecutionException, TimeoutException, InterruptedException {
        files.writeConfiguration(next);
        node.reloadLocally().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        running = next;
    }

    /** If this fails, the node stays in the ring until the failure timeout. */
    private void exclude(int id) {
        Futures.logFailureAtDebug(node.excludeMember(id), LOG, "Excluding node " + id + " from the ring");
    }
}
