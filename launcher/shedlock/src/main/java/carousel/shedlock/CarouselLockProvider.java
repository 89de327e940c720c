package carousel.shedlock;

import carousel.api.CorosyncException;
import carousel.blocks.Coordinator;
import carousel.blocks.DistributedMap;
import carousel.blocks.LimitExceededException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.internal.callbacks.LockUse;
import carousel.blocks.internal.host.HostedCoordinator;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores ShedLock's locks in a replicated map. Thread-safe.
 *
 * <p>A lock stays taken until it is released or {@code lockAtMostFor} has passed, even if its member leaves the
 * cluster: a member that is cut off may still be running the task. Each member compares the expiry time with its own
 * clock, so the clocks must be synchronised. A member that is being closed waits for its tasks to unlock, up to its
 * revocation timeout.
 *
 * <p>The member removes expired locks from the map in the background, so an application can use any number of names.
 *
 * <p>All operations block, and throw {@link LockException} if the cluster does not confirm them, for example without a
 * majority. An interrupt ends an attempt to lock or extend, but never an unlock.
 */
public final class CarouselLockProvider implements ExtensibleLockProvider {
    /** The default name of the map that holds the locks. */
    public static final String DEFAULT_MAP_NAME = "shedlock";

    private static final Logger LOG = LoggerFactory.getLogger(CarouselLockProvider.class);

    /** The time for which an expired lock stays in the map, so that a clock that is a little fast removes no lock early. */
    private static final Duration REMOVAL_DELAY = Duration.ofSeconds(5);

    private final String mapName;
    private final DistributedMap<JobLease> leases;
    private final HostedCoordinator member;

    /** Creates a provider on the map {@value #DEFAULT_MAP_NAME}, usually of {@code ClusterNode.coordinator()}. */
    public CarouselLockProvider(Coordinator coordinator) {
        this(coordinator, DEFAULT_MAP_NAME);
    }

    /** Creates a provider whose locks are independent of those in other maps. The map must hold nothing else. */
    public CarouselLockProvider(Coordinator coordinator, String mapName) {
        leases = coordinator.map(mapName, JobLease.CODEC);
        member = HostedCoordinator.of(coordinator);
        this.mapName = mapName;
        member.sweeper()
                .start(
                        mapName,
                        stored ->
                                JobLease.isExpiredAt(stored, ClockProvider.now().minus(REMOVAL_DELAY)));
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        String name = configuration.getName();
        JobLease lease = new JobLease(
                UUID.randomUUID(), configuration.getLockAtMostUntil().toEpochMilli());
        try {
            return acquireMakingSpace(name, lease)
                    ? Optional.of(new HeldLock(configuration, lease.owner(), member.awaitAtClose(name)))
                    : Optional.empty();
        } catch (OutcomeUnknownException e) {
            abandon(name, lease);
            throw failure("acquire", name, e);
        } catch (CorosyncException e) {
            throw failure("acquire", name, e);
        }
    }

    private boolean acquireMakingSpace(String name, JobLease lease) {
        try {
            return acquire(name, lease);
        } catch (LimitExceededException e) {
            // The locks that fill the state may have expired since the last sweep.
            member.sweeper().removeSome(mapName, stored -> JobLease.isExpiredAt(stored, ClockProvider.now()));
            return acquire(name, lease);
        }
    }

    private boolean acquire(String name, JobLease lease) {
        while (true) {
            // Reading first spares the members a write to disk for each attempt that finds the lock taken.
            Optional<JobLease> current = leases.get(name);
            if (current.isPresent() && !current.get().isExpiredAt(ClockProvider.now())) {
                return false;
            }
            if (current.isEmpty()
                    ? leases.putIfAbsent(name, lease).isEmpty()
                    : leases.compareAndSet(name, current.get(), lease)) {
                return true;
            }
        }
    }

    /** Tries to remove a lease that may have been stored although its task will not run. */
    private void abandon(String name, JobLease lease) {
        var _ = leases.removeAsync(name, lease).exceptionally(failure -> {
            LOG.warn("The lock {} may stay taken until it expires: {}", name, failure.getMessage());
            return false;
        });
    }

    private static LockException failure(String action, String name, CorosyncException cause) {
        return new LockException("Cannot " + action + " the lock " + name + ": " + cause.getMessage(), cause);
    }

    private final class HeldLock extends AbstractSimpleLock {
        private final UUID owner;
        private final LockUse work;

        /** Whether a release was sent, so that a missing lease is no surprise. */
        private volatile boolean mayBeReleased;

        HeldLock(LockConfiguration configuration, UUID owner, LockUse work) {
            super(configuration);
            this.owner = owner;
            this.work = work;
            work.expireAfter(configuration.getLockAtMostFor());
        }

        @Override
        protected void doUnlock() {
            // A task often ends because it was interrupted. Its lock would then block all members until it expires.
            boolean wasInterrupted = Thread.interrupted();
            try {
                while (true) {
                    try {
                        if (tryRelease()) {
                            return;
                        }
                    } catch (CorosyncException e) {
                        if (!Thread.interrupted()) {
                            throw failure("release", lockConfiguration.getName(), e);
                        }
                        wasInterrupted = true;
                    }
                }
            } finally {
                work.end();
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        /** Returns false if the lease has changed since it was read, for example by an interrupted extension. */
        private boolean tryRelease() {
            String name = lockConfiguration.getName();
            Optional<JobLease> own = ownLease();
            if (own.isEmpty()) {
                if (!mayBeReleased) {
                    LOG.warn("The lock {} expired before its task ended. Raise its lockAtMostFor.", name);
                }
                return true;
            }
            mayBeReleased = true;
            Instant keepUntil = lockConfiguration.getLockAtLeastUntil();
            return keepUntil.isAfter(ClockProvider.now())
                    ? leases.compareAndSet(name, own.get(), new JobLease(owner, keepUntil.toEpochMilli()))
                    : leases.remove(name, own.get());
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            String name = extended.getName();
            JobLease lease = new JobLease(owner, extended.getLockAtMostUntil().toEpochMilli());
            try {
                Optional<JobLease> own = ownLease();
                boolean isExtended = own.isPresent()
                        && !own.get().isExpiredAt(ClockProvider.now())
                        && leases.compareAndSet(name, own.get(), lease);
                if (!isExtended) {
                    work.end();
                    return Optional.empty();
                }
                return Optional.of(new HeldLock(extended, owner, work));
            } catch (CorosyncException e) {
                throw failure("extend", name, e);
            }
        }

        /** Reads the lease instead of remembering it, because an extension that failed may still have been applied. */
        private Optional<JobLease> ownLease() {
            return leases.get(lockConfiguration.getName())
                    .filter(lease -> lease.owner().equals(owner));
        }
    }
}
