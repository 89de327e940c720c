package carousel.itests.hotswap;

import static carousel.itests.hotswap.AdministeredRing.assertFinds;
import static carousel.itests.hotswap.AdministeredRing.awaitInUse;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.Deployment;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.StatusJudge;
import carousel.itests.fixture.traffic.CpgPeer;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.Traffic;
import carousel.itests.platform.EchoBundle;
import carousel.itests.platform.ServiceFault;
import carousel.itests.platform.Way;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys faulty providers over the distribution's own, and faulty services over working ones, in every way. A C client
 * on each node sends messages meanwhile. Node 1 is a Corosync daemon. By default, each combination occurs once. The
 * options are those of {@link SwapSoakIT}, and {@code -Dcarousel.swap.detection=adaptive}.
 */
@Alone
@Soak.Hotswap
class FaultySwapSoakIT {
    private static final long SEED = Long.getLong("carousel.swap.seed", 1);
    private static final long PACE_MILLIS = 50;

    private sealed interface Swap {}

    private record ProviderSwap(SwapPart part, ProviderFault fault, Way way) implements Swap {}

    private record ServiceSwap(ServiceFault fault, Way way) implements Swap {}

    /** One of the services that a node runs. Each way has its own. */
    private record Service(int nodeId, Way way) {
        EchoBundle echo() {
            return new EchoBundle(
                    way.name().toLowerCase(Locale.ROOT),
                    40 + List.of(Way.values()).indexOf(way),
                    false);
        }
    }

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private final List<GroupPeer> clients = new ArrayList<>();
    private final Map<Service, String> workingVersions = new HashMap<>();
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
            if (swap instanceof ProviderSwap provider) {
                take(provider, ring.node(id), "99.0." + i);
            } else if (swap instanceof ServiceSwap service) {
                take(service, id, "99.0." + i);
            }
            awaitServices();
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
        removeServiceFiles();
        statusFollowsAMissingTransport();
    }

    /** A rejected file is a problem until it is deleted. */
    private void removeServiceFiles() throws IOException {
        for (int id = 2; id <= 3; id++) {
            Way.DIRECTORY.remove(
                    ring.node(id).state(), new Service(id, Way.DIRECTORY).echo().symbolicName());
        }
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
        deployServices();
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
                    swaps.add(new ProviderSwap(part, fault, way));
                }
            }
        }
        // The stop of a version that hangs takes 25 s, and is no failure of its update.
        for (ServiceFault fault : EnumSet.complementOf(EnumSet.of(ServiceFault.HANGS_IN_DEACTIVATE))) {
            for (Way way : Way.values()) {
                swaps.add(new ServiceSwap(fault, way));
            }
        }
        return swaps;
    }

    private void deployServices() throws Exception {
        for (int id = 2; id <= 3; id++) {
            for (Way way : Way.values()) {
                Service service = new Service(id, way);
                if (way != Way.CLUSTER || id == 2) {
                    Path jar = service.echo().write(ServiceFault.NONE, "1.0.0", directory);
                    assertEquals(
                            Optional.empty(),
                            way.install(ring.node(id).state(), service.echo().symbolicName(), jar));
                }
                workingVersions.put(service, "1.0.0");
            }
        }
        awaitServices();
    }

    /** Updates a service, and notes which version must work afterwards. */
    private void take(ServiceSwap swap, int nodeId, String version) throws Exception {
        EchoBundle echo = new Service(nodeId, swap.way).echo();
        Path jar = echo.write(swap.fault, version, directory);
        assertDecision(swap.fault.rejection, swap.way.update(ring.node(nodeId).state(), echo.symbolicName(), jar));
        if (swap.fault.rejection.isEmpty()) {
            for (int id : swap.way == Way.CLUSTER ? List.of(2, 3) : List.of(nodeId)) {
                workingVersions.put(new Service(id, swap.way), version);
            }
        }
    }

    private void awaitServices() throws InterruptedException {
        for (Map.Entry<Service, String> entry : workingVersions.entrySet()) {
            Service service = entry.getKey();
            service.echo().awaitWorking(ring.node(service.nodeId).state(), entry.getValue());
        }
    }

    private static void assertDecision(String expectedRejection, Optional<String> rejection) {
        assertEquals(expectedRejection.isEmpty(), rejection.isEmpty(), rejection::toString);
        assertFinds(expectedRejection, rejection.orElse(""));
    }

    /** Deploys a version, checks the node's reaction, and returns to the distribution's version. */
    private void take(ProviderSwap swap, NodeProcess node, String version) throws Exception {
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
        if (swap.way == Way.DIRECTORY) {
            swap.way.remove(node.state(), bundle);
        } else if (isAccepted && swap.way == Way.CLUSTER) {
            swap.way.remove(node.state(), bundle);
        } else if (isAccepted) {
            node.shell("bundle:update " + bundle);
        }
        Await.untilAsserted("only the distribution's version is left", () -> {
            String list = node.shell("bundle:list " + bundle);
            assertEquals(1, list.lines().filter(line -> line.contains(bundle)).count(), list);
            assertFalse(list.contains(version), list);
        });
        awaitInUse(node, bundle, "");
    }

    private static void deploy(ProviderSwap swap, NodeProcess node, Path jar) throws Exception {
        if (swap.way == Way.DIRECTORY && swap.fault == ProviderFault.UNRESOLVED) {
            // This is a new bundle next to the distribution's, so it waits for the bundle that it needs.
            Deployment.drop(node, Files.move(jar, jar.resolveSibling(swap.part.bundle() + ".jar"), REPLACE_EXISTING));
            node.awaitProblem("com.example.absent");
        } else {
            assertDecision(swap.fault.rejection, swap.way.update(node.state(), swap.part.bundle(), jar));
        }
    }
}
