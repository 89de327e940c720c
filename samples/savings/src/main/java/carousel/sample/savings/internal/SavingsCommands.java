package carousel.sample.savings.internal;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shell commands {@code savings:deposit}, {@code withdraw}, {@code balance}, {@code customers} and {@code status}.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = SavingsCommands.class,
        immediate = true, // Join the group at startup rather than at the first command.
        property = {
            "osgi.command.scope=savings",
            "osgi.command.function=deposit",
            "osgi.command.function=withdraw",
            "osgi.command.function=balance",
            "osgi.command.function=customers",
            "osgi.command.function=status"
        })
public final class SavingsCommands {
    private static final String GROUP = "savings";
    private static final long TIMEOUT_SECONDS = 30;
    private static final int MAX_PENNIES = 100;
    private static final int MAX_PER_SECOND = 1_000;

    /** The limit on pending operations. After partitions merge, all are resent and must fit into the send queue. */
    private static final int MAX_PENDING = 200;

    private static final Logger LOGGER = LoggerFactory.getLogger(SavingsCommands.class);

    private final SavingsMember member;
    private final CpgSession session;
    private final ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "savings-customers");
        thread.setDaemon(true);
        return thread;
    });
    /** Guarded by this. */
    private Future<?> arrivals = CompletableFuture.completedFuture(null);

    /** Guarded by this. */
    private int customersPerSecond;

    private final AtomicLong rejected = new AtomicLong();
    private final AtomicLong pending = new AtomicLong();

    @Activate
    public SavingsCommands(@Reference Cpg cpg) {
        CountDownLatch joined = new CountDownLatch(1);
        CpgSession[] holder = new CpgSession[1];
        member = new SavingsMember(ThreadLocalRandom.current().nextLong(), bytes -> send(holder[0], bytes));
        session = cpg.join(JoinRequest.of(GROUP).withCurrentRing(), new DeferredListener(member, joined));
        holder[0] = session;
        joined.countDown();
    }

    private static void send(CpgSession session, ByteBuffer bytes) {
        CompletableFuture<Void> sent = session.multicast(bytes).whenComplete((done, failure) -> {
            if (failure != null) {
                LOGGER.warn("Cannot send a message to the group {}: {}", GROUP, failure.getMessage());
            }
        });
        assert sent != null;
    }

    /** Delays the first membership change, which can arrive before the constructor has stored the session. */
    private record DeferredListener(SavingsMember member, CountDownLatch joined) implements GroupListener {
        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            member.delivered(sender, message);
        }

        @Override
        public void ringChanged(RingId ring, List<Integer> members) {
            member.ringChanged(ring, members);
        }

        @Override
        public void membershipChanged(GroupChange change) {
            try {
                joined.await();
                member.membershipChanged(change);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Deactivate
    void deactivate() {
        customers.shutdownNow();
        session.close();
    }

    /** Deposits an amount and waits for the result, for up to 30 seconds. */
    public String deposit(long pennies) throws ExecutionException, InterruptedException, TimeoutException {
        return awaitResult(member.deposit(positive(pennies)));
    }

    /** Withdraws an amount and waits for the result, for up to 30 seconds. */
    public String withdraw(long pennies) throws ExecutionException, InterruptedException, TimeoutException {
        return awaitResult(member.withdraw(positive(pennies)));
    }

    private String awaitResult(CompletableFuture<Boolean> order)
            throws ExecutionException, InterruptedException, TimeoutException {
        boolean done = order.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        if (!done) {
            rejected.incrementAndGet();
        }
        return (done ? "done, balance " : "rejected: insufficient funds, balance ") + member.balance();
    }

    private static long positive(long pennies) {
        if (pennies <= 0) {
            throw new IllegalArgumentException("The amount is " + pennies + " pennies, expected 1 or more.");
        }
        return pennies;
    }

    /** Returns the balance in pennies. */
    public long balance() {
        return member.balance();
    }

    /** Simulates customers that make random deposits and withdrawals at the given rate. A rate of 0 stops them. */
    public synchronized void customers(int perSecond) {
        if (perSecond < 0 || perSecond > MAX_PER_SECOND) {
            throw new IllegalArgumentException(
                    "The rate is " + perSecond + " per second, expected 0 to " + MAX_PER_SECOND + ".");
        }
        arrivals.cancel(false);
        customersPerSecond = perSecond;
        if (perSecond == 0) {
            return;
        }
        arrivals = customers.scheduleAtFixedRate(
                this::serve, 0, TimeUnit.SECONDS.toNanos(1) / perSecond, TimeUnit.NANOSECONDS);
    }

    private void serve() {
        if (pending.get() >= MAX_PENDING) {
            return; // Too many operations are pending, so skip this simulated customer.
        }
        pending.incrementAndGet();
        int pennies = ThreadLocalRandom.current().nextInt(1, MAX_PENNIES);
        CompletableFuture<Boolean> order =
                ThreadLocalRandom.current().nextBoolean() ? member.deposit(pennies) : member.withdraw(pennies);
        CompletableFuture<Void> counted = order.thenAccept(done -> {
            pending.decrementAndGet();
            if (!done) {
                rejected.incrementAndGet();
            }
        });
        assert counted != null;
    }

    /** Returns the status as one line of {@code name=value} pairs. */
    public synchronized String status() {
        return "customers=" + customersPerSecond + " refused=" + rejected.get() + " " + member.status();
    }
}
