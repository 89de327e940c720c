package carousel.sample.java;

import carousel.blocks.LockHandle;
import carousel.embedded.ClusterNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Shows a lock with a fencing token: one process at a time writes invoices. The archive rejects a former holder once it
 * has seen a newer token.
 */
public final class Invoices {
    private Invoices() {}

    /**
     * Stands for the protected resource. A real one, such as a database, is shared by all processes and stores the
     * highest token together with its data.
     */
    public static final class Archive {
        private final List<String> invoices = new ArrayList<>();
        private long highestToken;

        public synchronized void write(long token, String invoice) {
            if (token < highestToken) {
                throw new IllegalStateException("Cannot write " + invoice + ": another process has acquired the lock.");
            }
            highestToken = token;
            invoices.add(invoice);
        }

        public synchronized List<String> invoices() {
            return List.copyOf(invoices);
        }
    }

    /** Writes the next invoice while holding the lock. */
    public static void writeInvoice(ClusterNode node, Archive archive) throws InterruptedException {
        try (LockHandle held = node.lock("invoices").acquire()) {
            long number = node.counter("invoices").incrementAndGet();
            archive.write(held.fencingToken(), "invoice " + number);
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        Archive archive = new Archive();
        try (ClusterNode node = SampleNode.parse(arguments).builder("office").start()) {
            writeInvoice(node, archive);
            System.out.println("wrote " + archive.invoices());
            Thread.currentThread().join(); // Keep running, because the other members need this one for a majority.
        }
    }
}
