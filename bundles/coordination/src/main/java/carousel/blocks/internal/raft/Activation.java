package carousel.blocks.internal.raft;

import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.ReplicaMember;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this member is available: it has a session, a lease for it, the current state and a majority. The
 * application's locks last for one period of availability, and no member applies the end of a session during one of its
 * periods (Z-18).
 */
final class Activation {
    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

    /**
     * One period of availability. The application's threads test it against the clock themselves, so it ends on time
     * even while the protocol thread or the state machine's thread gets no CPU (Z-18). Thread-safe.
     */
    private static final class Period implements BooleanSupplier {
        private final Environment environment;
        private long endMillis;
        private boolean hasEnded;

        Period(Environment environment, long endMillis) {
            this.environment = environment;
            this.endMillis = endMillis;
        }

        @Override
        public synchronized boolean getAsBoolean() {
            hasEnded |= environment.monotonicMillis() >= endMillis;
            return !hasEnded;
        }

        /** A renewal that comes too late does not revive the period, because a holder may have seen its end. */
        synchronized void extend(long newEndMillis) {
            if (getAsBoolean()) {
                endMillis = Math.max(endMillis, newEndMillis);
            }
        }

        /** Gives a period that began without leases the time to get its first one. */
        synchronized void limit(long newEndMillis) {
            if (!isLimited()) {
                endMillis = newEndMillis;
            }
        }

        synchronized boolean isLimited() {
            return endMillis != Route.UNLIMITED_MILLIS;
        }

        synchronized void end() {
            hasEnded = true;
        }
    }

    private final Consensus consensus;
    private final Roles roles;
    private final CommandSender commands;
    private final ReadBarriers barriers;

    /** This member while it is available, and otherwise null. */
    private @Nullable ReplicaMember self;

    private volatile @Nullable Period period;

    /** Identifies the read barrier that makes this member available, or is null if there is none. */
    private @Nullable Object barrier;

    Activation(Consensus consensus, Roles roles, CommandSender commands, ReadBarriers barriers) {
        this.consensus = consensus;
        this.roles = roles;
        this.commands = commands;
        this.barriers = barriers;
    }

    @Nullable
    ReplicaMember self() {
        return self;
    }

    boolean isAvailable() {
        Period current = period;
        return current != null && current.getAsBoolean();
    }

    /** Returns whether this member is available only until its lease ends. */
    boolean dependsOnLease() {
        Period current = period;
        return self != null && current != null && current.isLimited();
    }

    /**
     * Ends the availability if one of its conditions is gone, or takes the next step toward it. Ending is immediate.
     * Beginning needs a round trip, because this member's own log can be out of date.
     */
    void review(boolean mustYield) {
        renew();
        CommittedState.Session session = consensus.session();
        // A follower that was paused can need a snapshot. Its lease shows that its session continues in the meantime.
        boolean isSessionUnknown = roles.isReceivingSnapshot() && !dependsOnLease();
        if (session == null || mustYield || !consensus.hasMajority() || isSessionUnknown) {
            deactivate();
        } else if (self == null && barrier == null && roles.hasLeader() && mayActivate(session)) {
            // The group may have removed this member in entries that it has not seen yet.
            Object started = new Object();
            barrier = started;
            barriers.add(() -> !started.equals(barrier), this::activate);
        }
    }

    void leaseRenewed() {
        renew();
        if (self == null) {
            consensus.requestReview();
        }
    }

    private void renew() {
        Period current = period;
        if (current == null || self == null) {
            return;
        }
        current.limit(consensus
                .route()
                .availabilityEndMillis(consensus.environment().monotonicMillis() + roles.heartbeats.leaseMillis()));
        current.extend(leaseEndMillis(self));
        if (!current.getAsBoolean()) {
            LOG.info(
                    "Group {}: this member's lease has ended, so it has given up its locks",
                    consensus.settings().group());
            deactivate();
        }
    }

    private long leaseEndMillis(ReplicaMember member) {
        return consensus.route().availabilityEndMillis(roles.heartbeats.leaseEndMillis(member.incarnation()));
    }

    /** A voter is not available before it counts toward the majority, so that a rolling restart can wait for that. */
    private boolean mayActivate(CommittedState.Session session) {
        return leaseEndMillis(session.member) > consensus.environment().monotonicMillis()
                && !ConfigurationPlanner.awaitsPromotion(
                        consensus,
                        consensus.committed().configuration(),
                        consensus.address().nodeId(),
                        consensus.initialVoters());
    }

    /**
     * Begins a period after the barrier. The conditions are checked again, because the barrier may have taken long.
     */
    private void activate() {
        barrier = null;
        CommittedState.Session session = consensus.session();
        if (session != null && consensus.hasMajority() && mayActivate(session)) {
            Period begun = new Period(consensus.environment(), leaseEndMillis(session.member));
            self = session.member;
            period = begun;
            consensus.becameAvailable();
            consensus.applier().available(session.member, begun);
            commands.activated(session.member.incarnation());
        }
        consensus.requestReview();
    }

    /** Ends the availability if a committed entry has ended this member's session. */
    void sessionsChanged() {
        CommittedState.Session session = consensus.session();
        if (self != null && (session == null || !session.member.equals(self))) {
            deactivate();
        }
    }

    /**
     * Ends the period before the state machine is notified. The notification waits behind all queued commands, but the
     * application's handles must be invalid from this moment on.
     */
    void deactivate() {
        barrier = null;
        if (self != null) {
            endPeriod();
            self = null;
            consensus.applier().unavailable();
            consensus.requestReview();
        }
    }

    /** Makes the application's handles invalid immediately. Any thread may call this method. */
    void endPeriod() {
        Period current = period;
        if (current != null) {
            current.end();
        }
    }
}
