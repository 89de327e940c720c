package carousel.sample.java;

import carousel.blocks.Codec;
import carousel.blocks.DistributedMap;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;

/** Shows a map with compare-and-set: each process raises a price without overwriting concurrent changes. */
public final class Prices {
    private Prices() {}

    /** Raises a price, retrying if it was changed concurrently, and returns the new price. */
    public static long raise(DistributedMap<Long> prices, String article, long cents) {
        prices.putIfAbsent(article, 0L);
        while (true) {
            long before = prices.get(article).orElseThrow();
            if (prices.compareAndSet(article, before, before + cents)) {
                return before + cents;
            }
        }
    }

    public static void main(String[] addresses) throws InterruptedException {
        try (ClusterNode node = Carousel.start("market", addresses)) {
            DistributedMap<Long> prices = node.map("prices", Codec.LONG);
            prices.watch("", event -> System.out.println(event.key() + " " + event.value().orElse(0L)));
            raise(prices, "bread", 1);
            Thread.currentThread().join(); // Keep running, because the other members need a majority.
        }
    }
}
