package carousel.sample.java;

import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.embedded.ClusterNode;
import java.util.Optional;

/** Shows a map with atomic updates: each process raises a price without overwriting concurrent changes. */
public final class Prices {
    private Prices() {}

    /** Raises a price, and returns the new one. */
    public static long raise(DistributedMap<Long> prices, String article, long cents) {
        return prices.compute(article, price -> Optional.of(price.orElse(0L) + cents)).orElseThrow();
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (ClusterNode node = SampleNode.parse(arguments).builder("market").start()) {
            DistributedMap<Long> prices = node.map("prices", Codec.LONG);
            prices.watch("", event -> System.out.println(event.key() + " " + event.value().orElse(0L)));
            raise(prices, "bread", 1);
            Thread.currentThread().join(); // Keep running, because the other members need a majority.
        }
    }
}
