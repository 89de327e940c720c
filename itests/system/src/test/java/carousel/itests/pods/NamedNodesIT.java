package carousel.itests.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.LoadBundle;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.traffic.LoadPeer;
import carousel.itests.fixture.traffic.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replaces the nodes of a distribution, which have only DNS names, while the first node sends messages. */
class NamedNodesIT {
    @TempDir
    Path directory;

    private PodNetwork network;
    private Path distribution;
    private Path configuration;
    private final List<NodeProcess> nodes = new CopyOnWriteArrayList<>();

    @BeforeEach
    void openNetwork() throws IOException, InterruptedException {
        network = new PodNetwork(directory);
        network.open();
    }

    @AfterEach
    void stopAll() throws IOException, InterruptedException {
        for (NodeProcess node : nodes) {
            node.close();
        }
        network.close();
    }

    @Test
    void followsNamesOverUdp() throws Exception {
        followsNames("standard", "knet", "udp");
    }

    @Soak.Transports
    @ParameterizedTest
    @CsvSource({"standard, udpu, udp", "full, knet, tcp"})
    void followsNames(String name, String transport, String linkTransport) throws Exception {
        distribution = Path.of(System.getProperty(name + ".dir"));
        configure(transport, linkTransport);
        NodeProcess first = startBeforeAnyNameExists();
        network.publish(1, 2);
        network.publish(2, 3);
        NodeProcess second = start(1, 2);
        NodeProcess third = start(2, 3);
        first.awaitMembers(1, 2, 3);
        LoadPeer sender = join(first);
        Traffic traffic = pacedTraffic(sender);

        // The replacement starts while its name still has the old address.
        second.kill();
        second = start(1, 4);
        network.publish(1, 4);
        second.awaitMembers(1, 2, 3);

        // The lookups for a missing node must not delay the ring.
        third.kill();
        first.awaitMembers(1, 2);
        network.stallServer(true);
        Await.until("a lookup has timed out", () -> first.log().contains("no name server responds"));
        long delivered = sender.count();
        Await.until("messages still flow", () -> sender.count() > delivered);
        first.awaitMembers(1, 2);
        network.stallServer(false);

        // Two nodes swap their addresses.
        second.kill();
        network.publish(1, 3);
        network.publish(2, 4);
        second = start(1, 3);
        start(2, 4);
        first.awaitMembers(1, 2, 3);
        LoadPeer receiver = join(second);
        Await.until("the replacement receives messages", () -> receiver.count() > 0);
        long sent = traffic.stop();
        sender.awaitCount(sent);
        Await.untilAsserted(
                "it has received the rest", () -> receiver.messages().assertEndsLike(sender.messages()));
        assertEquals(
                "r(0) ip(10.88.0.3)",
                first.shell("carousel:cmapctl -g runtime.members.2.ip").replaceFirst(".* = ", ""));
        assertTrue(
                first.log().contains("Node 3 (" + PodNetwork.name(2) + ") now has the address 10.88.0.4"), first::log);
    }

    /** Sends about 100 messages per second, which leaves the CPU to the nodes that start meanwhile. */
    private Traffic pacedTraffic(LoadPeer sender) {
        AtomicBoolean isStopped = new AtomicBoolean();
        CompletableFuture<Long> sent = CompletableFuture.supplyAsync(
                () -> {
                    long batches = 0;
                    while (!isStopped.get()) {
                        sender.sendInBackground(Traffic.BATCH_MESSAGES, batches++, "100")
                                .join();
                        LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                    }
                    return batches * Traffic.BATCH_MESSAGES;
                },
                task -> new Thread(task).start());
        return () -> {
            isStopped.set(true);
            return sent.join();
        };
    }

    private NodeProcess startBeforeAnyNameExists() throws Exception {
        FutureTask<NodeProcess> starting = new FutureTask<>(() -> start(0, 1));
        new Thread(starting).start();
        Path log = home(0, 1).resolve("out.log");
        try {
            Await.until("the node waits", () -> Files.readString(log).contains("waits for its own address"));
        } finally {
            network.publish(0, 1);
            starting.get();
        }
        return starting.get();
    }

    private void configure(String transport, String linkTransport) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "totem {", "version: 2", "token: 2000", "failure_detection: adaptive", "transport: " + transport));
        lines.addAll(List.of("interface {", "knet_transport: " + linkTransport, "}", "}"));
        lines.addAll(List.of(
                "system {", "sched_rr: no", "}", "logging {", "to_stderr: yes", "to_syslog: no", "}", "nodelist {"));
        for (int ordinal = 0; ordinal < 3; ordinal++) {
            lines.addAll(List.of("node {", "name: orders-" + ordinal, "nodeid: " + (ordinal + 1)));
            lines.addAll(List.of("ring0_addr: " + PodNetwork.name(ordinal), "}"));
        }
        lines.add("}");
        configuration = Files.write(directory.resolve("corosync.conf"), lines);
    }

    private Path home(int ordinal, int slot) {
        return directory.resolve("pod" + ordinal + "-" + slot);
    }

    private NodeProcess start(int ordinal, int slot) throws IOException, InterruptedException {
        NodeProcess node = new NodeProcess(
                distribution, home(ordinal, slot), network.inside(ordinal, slot), "-c", configuration.toString());
        nodes.add(node);
        return node;
    }

    private LoadPeer join(NodeProcess node) throws IOException, InterruptedException {
        LoadBundle.deploy(node);
        return LoadPeer.join(node, "load", directory.resolve("group" + node.pid() + ".log"));
    }
}
