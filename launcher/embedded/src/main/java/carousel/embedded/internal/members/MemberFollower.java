package carousel.embedded.internal.members;

import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.common.log.Futures;
import carousel.embedded.internal.LibraryLog;
import carousel.embedded.internal.members.Announcement.Flag;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Brings the list, the file, the links and Raft into line. Runs on the worker of {@link RingMembers}; the next tick repeats
 * a failed step.
 */
final class MemberFollower {
    private static final Logger LOG = LibraryLog.LOGGER;

    /** The leader calls all pods this often, to find a state that has no member in common with its own. */
    private static final int SERVICE_CALL_TICKS = 15;

    private static final long HAND_OVER_POLL_MILLIS = 20;
    private static final long LINK_POLL_MILLIS = 100;

    private final RingMembers members;
    private final ClusterView view;
    private final ListExchange exchange;
    private final NodeFiles files;
    private final @Nullable Discovery discovery;
    private final Replica replica;
    private final RingLinks links;
    private @Nullable MemberList stored;
    private MemberList reviewed;
    private @Nullable Announcement lastRequest;
    private CompletableFuture<Void> proposal = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> nameCheck = CompletableFuture.completedFuture(null);
    private boolean isPollScheduled;
    private boolean isCallScheduled;
    private @Nullable String lastContradiction;
    private long ticks;

    MemberFollower(
            RingMembers members,
            ClusterView view,
            ListExchange exchange,
            NodeFiles files,
            @Nullable Discovery discovery,
            Replica replica,
            RingLinks links) {
        this.members = members;
        this.view = view;
        this.exchange = exchange;
        this.files = files;
        this.discovery = discovery;
        this.replica = replica;
        this.links = links;
        reviewed = view.list();
    }

    Replica replica() {
        return replica;
    }

    RingLinks links() {
        return links;
    }

    void tick() {
        review();
        ReplicaStatus status = replica.status();
        // A change of the members passes through a contradiction, so only a lasting one is reported.
        String contradiction = members.contradiction(status);
        if (Objects.equals(contradiction, lastContradiction)) {
            members.warn("the voters", contradiction);
        }
        lastContradiction = contradiction;
        members.warn("the exclusion", members.exclusion());
        Set<String> hosts = new HashSet<>();
        if (++ticks % SERVICE_CALL_TICKS == 0
                && discovery != null
                && status.leader() == members.self().id()) {
            hosts.add(discovery.service());
        }
        // The first instance behind a service is alone at its start.
        if (members.hasOnlyOwnName() && nameCheck.isDone()) {
            nameCheck = exchange.inBackground(members::checkName);
        }
        try {
            hosts.addAll(view.sources(links.ring().members()));
            Futures.ignore(exchange.call(hosts));
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("No member lists are fetched, because the node does not respond: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Calls the missing members of a changed list so often that each gets a call while it starts, and the members of
     * another state while it serves.
     */
    private void callUrgently() {
        Set<String> hosts = new HashSet<>();
        if (view.list().isChanged() && view.list().contains(members.self())) {
            hosts.addAll(view.missing(RingMembers.nodes(replica.status())));
        }
        if (view.restriction().delay() != null) {
            hosts.addAll(view.rivalHosts());
        }
        if (!isCallScheduled && !hosts.isEmpty()) {
            isCallScheduled = true;
            Futures.ignore(exchange.call(hosts));
            members.onWorker(this::callAgain, ListExchange.CALL_MILLIS);
        }
    }

    private void callAgain() {
        isCallScheduled = false;
        callUrgently();
    }

    void review() {
        members.steer();
        if (replica.status().state() == State.AVAILABLE) {
            members.available();
        }
        callUrgently();
        reviewList();
        apply();
    }

    private void reviewList() {
        Announcement own = view.announcement();
        MemberList list = own.list();
        if (own.has(Flag.JOINING) && !own.equals(lastRequest)) {
            lastRequest = own;
            Futures.ignore(exchange.call(view.voterHosts()));
        }
        if (list.equals(reviewed)) {
            return;
        }
        if (discovery != null && view.isVoter()) {
            // The added pods should get their links at the same time as the members.
            Futures.ignore(exchange.call(list.without(reviewed.ids()).names()));
        }
        members.listChanged(list);
        reviewed = list;
    }

    private void propose() {
        if (proposal.isDone()) {
            view.proposal().ifPresent(next -> {
                proposal = replica.changeAddresses(next.toAddresses());
                Futures.logFailureAtDebug(proposal, LOG, "Replicating the member list");
                Futures.ignore(proposal.thenRun(members::requestReview));
            });
        }
    }

    private void apply() {
        MemberList next = view.nodelist();
        try {
            MemberList confirmed = view.confirmedList().orElse(null);
            if (confirmed != null && !confirmed.equals(stored)) {
                files.store(confirmed);
                stored = confirmed;
            }
            boolean isApplied = links.advance(next);
            if (members.awaitsLinks() && replica.status().leader() != 0) {
                members.lacksLinksTo(links.withoutLink(view.unresolved()));
            }
            if (isApplied) {
                propose();
            }
            // The status reports neither a link that comes up, nor the election of a leader.
            if ((!isApplied || members.awaitsLinks()) && !isPollScheduled) {
                isPollScheduled = true;
                members.onWorker(this::poll, isApplied ? LINK_POLL_MILLIS : HAND_OVER_POLL_MILLIS);
            }
        } catch (IOException e) {
            if (!members.isClosed()) {
                members.warn("the disk", "Cannot store the members " + next + ": " + e + ". Trying again.");
            }
        } catch (ExecutionException | TimeoutException e) {
            if (replica.status().state() != State.CLOSED) {
                members.warn(
                        "the reload", "Cannot apply the members " + next + ": " + e.getMessage() + ". Trying again.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() {
        isPollScheduled = false;
        apply();
    }
}
