package example;

import carousel.blocks.Codec;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.embedded.Transport;
import java.time.Duration;
import org.osgi.framework.Bundle;

/** Forms an encrypted cluster on each transport that is named, and writes on one node what it reads on the other. */
public final class TwoNodes {
    /** Keeps concurrent builds on one machine apart. */
    private static final String NETWORK = "127.61." + ProcessHandle.current().pid() % 250 + ".";

    public static void main(String[] transports) {
        for (String transport : transports) {
            try (ClusterNode first = start(1, transport);
                    ClusterNode second = start(2, transport)) {
                first.awaitAvailable(Duration.ofMinutes(2));
                second.awaitAvailable(Duration.ofMinutes(2));
                first.map("greetings", Codec.STRING).put("first", "hello over " + transport);
                System.out.println(second.map("greetings", Codec.STRING).get("first").orElseThrow());
                if (first.context().getBundle().getState() != Bundle.ACTIVE) {
                    throw new IllegalStateException("The framework is not active.");
                }
            }
        }
    }

    private static ClusterNode start(int id, String transport) {
        return Carousel.cluster("packaging")
                .members(NETWORK + 1, NETWORK + 2)
                .localAddress(NETWORK + id)
                .transport(Transport.valueOf(transport))
                .sharedSecret(new byte[128])
                .inMemory()
                .awaitMajority(false)
                .start();
    }
}
