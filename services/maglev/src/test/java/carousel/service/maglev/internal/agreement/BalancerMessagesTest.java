package carousel.service.maglev.internal.agreement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.service.maglev.internal.agreement.BalancerMessages.Change;
import carousel.service.maglev.internal.agreement.BalancerMessages.Health;
import carousel.service.maglev.internal.agreement.BalancerMessages.Message;
import carousel.service.maglev.internal.agreement.BalancerMessages.Settle;
import carousel.service.maglev.internal.agreement.BalancerMessages.State;
import carousel.service.maglev.internal.agreement.BalancerMessages.Steps;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BalancerMessagesTest {
    private static final List<Message> ALL = List.of(
            new State(
                    7,
                    1L << 40,
                    3,
                    86_400_000,
                    new TreeMap<>(Map.of("a", "ä", "b", "")),
                    new TreeMap<>(Map.of("p/b", 4)),
                    new HealthResults(Set.of("x y"), true)),
            new Change(-3, new TreeMap<>(Map.of("a", Optional.of("1"), "b", Optional.empty()))),
            new Health(new HealthResults(Set.of("web 10.77.0.11", "web 10.77.0.12"), false)),
            new Settle(7),
            new Steps(new TreeMap<>(Map.of("p/a", 2, "p/b", 5))));

    @Test
    void roundTripsAllMessages() {
        ALL.forEach(message ->
                assertEquals(Optional.of(message), BalancerMessages.decode(BalancerMessages.encode(message))));
    }

    /** Any client may join a process group and send any bytes. */
    @Test
    void ignoresMalformedMessages() {
        Random random = new Random(5);
        for (Message message : ALL) {
            ByteBuffer bytes = BalancerMessages.encode(message);
            for (int length = 0; length < bytes.capacity(); length++) {
                assertEquals(
                        Optional.empty(),
                        BalancerMessages.decode(bytes.duplicate().limit(length)));
            }
            for (int i = 0; i < 10_000; i++) {
                byte[] changed = new byte[bytes.capacity()];
                bytes.get(0, changed);
                changed[random.nextInt(changed.length)] = (byte) random.nextInt();
                BalancerMessages.decode(ByteBuffer.wrap(changed));
            }
        }
    }
}
