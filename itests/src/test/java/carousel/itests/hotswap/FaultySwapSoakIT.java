package carousel.itests.hotswap;

import static carousel.itests.hotswap.AdministeredRing.assertFinds;
import static carousel.itests.hotswap.AdministeredRing.awaitInUse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Deployment;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.StatusJudge;
import carousel.itests.fixture.traffic.CpgPeer;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys faulty providers over the distribution's own in every way, while a C client on each node sends messages. Node
 * 1 is a Corosync daemon. Each combination occurs once in 63 swaps. The options are those of {@link SwapSoakIT}, and
 * {@code -Dcarousel.swap.detection=adaptive}.
 */
@Alone
@Soak.Hotswap
class FaultySwapSoakIT {
    private static final long SEED = Long.getLong("carousel.swap.seed", 1);
    private static final long PACE_MILLIS = 50;

    private enum Way {
        FILE,
        SHELL,
        CLUSTER
    }

    private record Swap(SwapPart part, ProviderFault fault, Way way) {}

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private final List<GroupPeer> clients = new ArrayList<>();
    private final AtomicLong sent = new AtomicLong();
    private volatile boolean isSending = true;

    @AfterEach
    void stop() throws Exception {
        isSending = false;
        for (GroupPeer client : clients) {
            client.close();
        }
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void faultyBundlesLoseNoMessageClientOrMember() throws Exception {
        start();
        FutureTask<Long> traffic = new FutureTask<>(this::send);
        new Thread(traffic).start();
        List<Swap> swaps = combinations();
        Random random = new Random(SEED);
        int count = Integer.getInteger("carousel.swaps", swaps.size());
        String firstRing = ring.node(2).shell("ring | grep ^Ring");
        for (int i = 0; i < count; i++) {
            if (i % swaps.size() == 0) {
                Collections.shuffle(swaps, random);
            }
            Swap swap = swaps.get(i % swaps.size());
            int id = 2 + random.nextInt(2);
            System.out.println("Swap " + i + " of seed " + SEED + " on node " + id + ": " + swap);
            take(swap, ring.node(id), "99.0." + i);
            long before = sent.get();
            Await.until(
                    "messages flow", () -> traffic.isDone() || clients.get(0).count() > before);
        }
        isSending = false;
        long total = Await.result("the clients have stopped sending", traffic);
        for (GroupPeer client : clients) {
            client.awaitCount(total);
            client.messages().assertSameAs(clients.get(0).messages());
            List<String> changes = Files.readAllLines(client.log()).stream()
                    .filter(line -> line.startsWith("C "))
                    .dropWhile(line -> !line.startsWith("C 3 "))
                    .toList();
            assertEquals(1, changes.size(), changes::toString);
        }
        System.out.println(count + " swaps, " + total + " messages, from " + firstRing + " to "
                + ring.node(2).shell("ring | grep ^Ring"));
        statusFollowsAMissingTransport();
    }

    private void statusFollowsAMissingTransport() throws Exception {
        StatusJudge.awaitOk(ring.node(2));
        ring.node(3).shell("bundle:stop " + SwapPart.TRANSPORT.bundle());
        clients.get(0).awaitMembers(2);
        StatusJudge.expectOutage(ring.node(2));
        ring.node(3).shell("bundle:start " + SwapPart.TRANSPORT.bundle());
        clients.get(0).awaitMembers(3);
        StatusJudge.awaitOk(ring.node(2));
        StatusJudge.awaitSafeToStop(ring.node(3));
        assertEquals(0, ring.node(3).stop());
        clients.get(1).send(1, sent.incrementAndGet(), Traffic.SIZES);
        clients.get(0).awaitCount(sent.get());
    }

    private void start() throws Exception {
        ring = AdministeredRing.start(directory, 1, System.getProperty("carousel.swap.detection", "corosync"));
        ring.awaitRing(1, 2, 3);
        AdministeredRing.awaitAdministration(ring, 2, 3);
        Path program = CorosyncCluster.buildPeer(directory);
        for (int id = 1; id <= 3; id++) {
            clients.add(new CpgPeer(ring.cluster(), id, program, "soak", directory.resolve("client" + id + ".log")));
        }
        for (GroupPeer client : clients) {
            client.awaitMembers(3);
        }
    }

    private long send() throws IOException, InterruptedException {
        while (isSending) {
            for (GroupPeer client : clients) {
                client.send(1, sent.incrementAndGet(), Traffic.SIZES);
            }
            Thread.sleep(PACE_MILLIS);
        }
        return sent.get();
    }

    private static List<Swap> combinations() {
        List<Swap> swaps = new ArrayList<>();
        for (SwapPart part : List.of(SwapPart.CRYPTO, SwapPart.COMPRESSION, SwapPart.TRANSPORT)) {
            for (ProviderFault fault : EnumSet.complementOf(EnumSet.of(ProviderFault.BLOCKS_LATER))) {
                for (Way way : Way.values()) {
                    swaps.add(new Swap(part, fault, way));
                }
            }
        }
        return swaps;
    }

    /** Deploys a version, checks the node's reaction, and returns to the distribution's version. */
    private void take(Swap swap, NodeProcess node, String version) throws Exception {
        String bundle = swap.part.bundle();
        Path jar = swap.fault.write(swap.part, bundle, version, directory);
        boolean isAccepted = swap.fault.rejection.isEmpty();
        deploy(swap, node, jar);
        if (isAccepted) {
            awaitInUse(node, bundle, version);
        }
        if (swap.fault == ProviderFault.THROWS_LATER) {
            Path trigger = Files.createFile(ProviderFault.trigger(directory));
            node.awaitProblem(bundle + " " + version + " .*has failed.*no library");
            Files.delete(trigger);
        }
        if (swap.way == Way.FILE) {
            Files.delete(node.deploy().resolve(jar.getFileName()));
        } else if (isAccepted) {
            node.shell(swap.way == Way.CLUSTER ? "undeploy " + bundle : "bundle:update " + bundle);
        }
        Await.untilAsserted("only the distribution's version is left", () -> {
            String list = node.shell("bundle:list " + bundle);
            assertEquals(1, list.lines().filter(line -> line.contains(bundle)).count(), list);
            assertFalse(list.contains(version), list);
        });
        awaitInUse(node, bundle, "");
    }

    private static void deploy(Swap swap, NodeProcess node, Path jar) throws Exception {
        String rejection = swap.fault.rejection;
        if (swap.way == Way.FILE) {
            Deployment.drop(node, jar);
            if (rejection.isEmpty()) {
                Await.until("the node has accepted the jar", () -> isKept(node, jar));
            } else {
                node.awaitProblem(
                        swap.fault == ProviderFault.UNRESOLVED
                                ? "com.example.absent"
                                : "is not deployed.*(" + rejection + ")");
            }
            return;
        }
        try (ShellConnection shell = new ShellConnection(node.state())) {
            ShellConnection.Result result = shell.execute(
                    (swap.way == Way.CLUSTER ? "deploy" : "bundle:update " + swap.part.bundle()) + " " + jar);
            assertEquals(rejection.isEmpty() ? 0 : 1, result.status(), result::toString);
            assertFinds(rejection, result.errors());
        }
    }

    private static boolean isKept(NodeProcess node, Path jar) throws IOException {
        try (Stream<Path> copies = Files.list(node.state().resolve("deployed"))) {
            for (Path copy : copies.toList()) {
                if (Files.mismatch(copy, jar) == -1) {
                    return true;
                }
            }
            return false;
        }
    }
}
