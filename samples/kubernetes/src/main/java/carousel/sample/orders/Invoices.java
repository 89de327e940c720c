package carousel.sample.orders;

import carousel.blocks.Codec;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.DistributedMap;
import carousel.blocks.LockHandle;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.concurrent.FencedLock;
import carousel.blocks.concurrent.LockLostException;
import carousel.embedded.ClusterNode;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Numbers invoices under a lock that all pods share, and keeps a second lock for as long as the pod runs. */
@Component
class Invoices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Invoices.class);

    private final ClusterNode node;
    private final Audit audit;
    private final String pod;
    private final DistributedMap<Long> totals;

    /** A replacement of this pod asks for the same lock. */
    private volatile @Nullable LockHandle mailbox;

    Invoices(ClusterNode node, Audit audit, @Value("${carousel.discovery.service:local}") String service) {
        this.node = node;
        this.audit = audit;
        pod = service + " " + node.id();
        totals = node.map("totals", Codec.LONG);
    }

    @Scheduled(fixedDelay = 300)
    void work() throws InterruptedException {
        try {
            keepMailbox();
            issueInvoice();
            reportCluster();
        } catch (NotAppliedException | OutcomeUnknownException | LockLostException e) {
            LOG.info("The next run tries again: {}", e.getMessage());
        }
    }

    private void keepMailbox() {
        long nowNanos = System.nanoTime();
        LockHandle held = mailbox;
        if (held == null) {
            mailbox = node.lock("mailbox-" + node.id()).tryAcquire().orElse(null);
        } else if (held.isHeld()) {
            audit.record("held", pod, "mailbox-" + node.id(), held.fencingToken(), nowNanos);
        } else {
            audit.record("lost", pod);
            mailbox = null;
        }
    }

    private void issueInvoice() throws InterruptedException {
        FencedLock lock = node.lock("invoices").asLock();
        if (!lock.tryLock(1, TimeUnit.SECONDS)) {
            return;
        }
        try {
            recordIfHeld(lock);
            long number = node.counter("invoices").incrementAndGet();
            long total = totals.get("invoices").orElse(0L) + 1;
            // Only the lock protects the total, so an overlap of two holders would repeat a value.
            if (node.transaction()
                    .ifHeld(lock.handle())
                    .put(totals, "invoices", total)
                    .commit()) {
                audit.record("invoice", pod, lock.fencingToken(), number, total);
            }
            recordIfHeld(lock);
        } finally {
            lock.unlock();
        }
    }

    /** The time is read first, so the lock was held at that time. */
    private void recordIfHeld(FencedLock lock) {
        long nowNanos = System.nanoTime();
        if (lock.isHeldByCurrentThread()) {
            audit.record("held", pod, "invoices", lock.fencingToken(), nowNanos);
        }
    }

    /** The first pod gives the state a random name, so a second state would show. */
    private void reportCluster() {
        DistributedMap<String> names = node.map("names", Codec.STRING);
        String proposal = UUID.randomUUID().toString();
        String state = names.getLocal("state")
                .orElseGet(() -> names.putIfAbsent("state", proposal).orElse(proposal));
        CoordinatorStatus status = node.coordinator().status();
        audit.record(
                "cluster",
                pod,
                state,
                status.voters().size(),
                status.reachableVoters().size(),
                node.status().nodeNames().size(),
                status.conflict().isPresent());
    }

    /** The node would otherwise wait for this lock until its revocation timeout. */
    @Override
    public void close() {
        LockHandle held = mailbox;
        if (held != null) {
            held.close();
        }
    }
}
