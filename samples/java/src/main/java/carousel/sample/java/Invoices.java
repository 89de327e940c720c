package carousel.sample.java;

import carousel.blocks.ClusterLock;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Shows a lock with a fencing token: one process at a time writes invoices. The archive rejects a former holder once it
 * has seen a newer token.
 */
public final class Invoices {
    private Invoices() {}

    /** The protected resource. A real database would store the highest token in a row of its own. */
    public static final class Archive {
        private final List<String> invoices = new ArrayList<>();
        private long highestToken;

        public synchronized void write(long token, String invoice) {
            if (token < highestToken) {
                throw new IllegalStateException("Somebody else has the lock: " + invoice + " is not written.");
            }
            highestToken = token;
            invoices.add(invoice);
        }

        public synchronized List<String> invoices() {
            return List.copyOf(invoices);
        }
    }

    public static void main(String[] addresses) {
        Archive archive = new Archive();
        try (ClusterNode node = Carousel.join("office", addresses);
                ClusterLock lock = ClusterLock.join(node.cpg(), "invoices", addresses.length);
                ClusterLock.Holding held = lock.acquire().join()) {
            archive.write(held.token(), "invoice of " + node.name());
            System.out.println(archive.invoices());
        }
    }
}
