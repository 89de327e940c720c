package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
class MemberListenerTest {
    private static Supplier<Map<Integer, String>> listen(ClusterNode node) {
        AtomicReference<Map<Integer, String>> latest = new AtomicReference<>(Map.of(0, "none"));
        node.onMembersChange(latest::set);
        return () -> Objects.requireNonNull(latest.get());
    }

    @Test
    void reportsTheLiveMembersByNameAndNoneWhileCutOff() {
        try (LoopbackCluster cluster = Carousel.loopback(3)) {
            List<String> names = cluster.nodes().stream().map(ClusterNode::name).toList();
            Map<Integer, String> all = Map.of(1, names.get(0), 2, names.get(1), 3, names.get(2));
            Supplier<Map<Integer, String>> first = listen(cluster.node(1));
            Supplier<Map<Integer, String>> third = listen(cluster.node(3));
            await(
                    "all members are reported",
                    () -> first.get().equals(all) && third.get().equals(all));

            cluster.partition(Set.of(3));
            await("the majority drops node 3", () -> first.get().keySet().equals(Set.of(1, 2)));
            assertEquals(Map.of(), third.get());

            cluster.heal();
            await("node 3 returns", () -> first.get().equals(all) && third.get().equals(all));

            cluster.stop(2);
            await("node 2 is dropped", () -> third.get().keySet().equals(Set.of(1, 3)));
        }
    }
}
