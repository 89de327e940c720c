package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands drain, disable, enable and weight in a cluster of three balancers. */
class BackendChangeTest {
    private final TestCluster cluster = new TestCluster();

    private void start() {
        cluster.start();
        cluster.node(1).set("pool.web.backend.named.addr", "10.77.0.21");
        cluster.node(1).set("pool.web.backend.10.77.0.22.state", "up");
        cluster.loop.advanceMillis(500);
    }

    private String run(BackendChange change) {
        CompletableFuture<String> result = cluster.node(2).balancer.change(change);
        cluster.loop.advanceMillis(500);
        cluster.assertAllEqual();
        assertTrue(result.isDone());
        return result.join();
    }

    @ParameterizedTest
    @CsvSource({
        "10.77.0.11, 10.77.0.11",
        "web/10.77.0.11, 10.77.0.11",
        "named, named",
        "10.77.0.21, named",
        "10.77.0.22, 10.77.0.22"
    })
    void changesBackendHoweverItIsDeclared(String selector, String name) {
        start();
        String digest = cluster.node(3).digest();
        assertEquals("web/" + name + ": state draining", run(BackendChange.drain(selector)));
        assertEquals(Backend.State.DRAINING, cluster.node(3).backend(name));
        run(BackendChange.disable(selector));
        assertEquals(Backend.State.DOWN, cluster.node(3).backend(name));
        run(BackendChange.enable(selector));
        assertEquals(digest, cluster.node(3).digest());
        run(BackendChange.weight(selector, "7"));
        assertEquals(
                7,
                cluster.node(3)
                        .balancer
                        .backendSettings(MaglevSettings.BackendSettings::weight)
                        .get("web/" + name));
        run(BackendChange.weight(selector, "1"));
        assertEquals(digest, cluster.node(3).digest());
        assertEquals(
                0,
                cluster.node(3)
                        .map
                        .entries("maglev.pool.web.backend.10.77.0.11.")
                        .size());
    }

    @Test
    void changesBackendInAllPoolsUnlessOneIsNamed() {
        start();
        cluster.node(1).set("pool.six.backends", "10.77.0.11");
        cluster.loop.advanceMillis(500);
        assertEquals("six/10.77.0.11: weight 0", run(BackendChange.weight("six/10.77.0.11", "0")));
        assertEquals(
                "six/10.77.0.11: state up, but it gets no new flows while its weight is 0\nweb/10.77.0.11: state up",
                run(BackendChange.enable("10.77.0.11")));
    }

    @Test
    void failsWithoutQuorumAndLeavesNothingPending() {
        start();
        cluster.isQuorate = false;
        assertThrows(IllegalStateException.class, () -> run(BackendChange.drain("10.77.0.11")));
        assertNull(cluster.node(2).map.get("maglev.pool.web.backend.10.77.0.11.state"));
    }

    @Test
    void failsIfTheGroupDoesNotConfirm() {
        start();
        CompletableFuture<String> result = cluster.node(2).balancer.change(BackendChange.drain("10.77.0.11"));
        cluster.network.kill(2); // before the proposal is sent
        cluster.loop.advanceMillis(10_500);
        assertTrue(result.isCompletedExceptionally());
    }
}
