package carousel.sample.java;

import carousel.blocks.ReplicatedMap;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import java.util.Optional;

/** Shows a replicated map with compare-and-set: each process raises a price without overwriting concurrent changes. */
public final class Prices {
    private Prices() {}

    /** Raises a price, retrying if it was changed concurrently, and returns the new price. */
    public static long raise(ReplicatedMap prices, String article, long cents) {
        while (true) {
            Optional<String> before = prices.get(article);
            long after = before.map(Long::parseLong).orElse(0L) + cents;
            if (prices.replace(article, before, Optional.of(Long.toString(after)))
                    .join()) {
                return after;
            }
        }
    }

    public static void main(String[] addresses) throws InterruptedException {
        try (ClusterNode node = Carousel.join("market", addresses);
                ReplicatedMap prices = ReplicatedMap.join(
                        node.cpg(),
                        "prices",
                        addresses.length,
                        (article, price) -> System.out.println(article + " " + price.orElse("is sold out")))) {
            prices.ready().join();
            raise(prices, "bread", 1);
            Thread.currentThread().join(); // Keep running, because the other members need a majority.
        }
    }
}
