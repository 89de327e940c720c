package carousel.itests.satellite;

import static carousel.itests.satellite.SatelliteCrowd.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.cpg.Cpg;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.Satellites;
import carousel.blocks.Coordinator;
import carousel.blocks.LockHandle;
import carousel.itest.doubles.KeyOnlyConfiguration;
import carousel.itest.satellites.LocalSatellites;
import carousel.itest.support.ClusterPlan;
import carousel.itest.support.TestCluster;
import carousel.itest.support.TestSatellite;
import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;

/**
 * Renews the parents' certificate and restarts one parent after the other, as the manual describes. Meanwhile all
 * satellites receive numbered messages in one group, and some hold locks. The parents vote.
 * {@code -Dcarousel.satellites=1000} sets the size.
 */
@Alone
@Soak.Satellites
class SatelliteMaintenanceIT {
    private static final int COUNT = Integer.getInteger("carousel.satellites", 100);
    private static final int HOLDERS = Math.min(COUNT, Integer.getInteger("carousel.holders", 20));

    /** All nodes and satellites share this JVM, so it must outlast their work. A lock's lease is 600 ms longer. */
    private static final int TOKEN_MILLIS = Integer.getInteger("carousel.token", 10_000);

    /** The time between two messages of a sender. This JVM encrypts and decrypts every delivery. */
    private static final int INTERVAL_MILLIS = Integer.getInteger("carousel.interval", Math.max(200, 2 * COUNT));

    private static final int SENDERS = 2;
    private static final int FIRST = 1001;

    @TempDir
    Path directory;

    private final NumberedTraffic traffic = new NumberedTraffic(INTERVAL_MILLIS);

    private final List<TestSatellite> satellites = new ArrayList<>();
    private final Map<Integer, Coordinator> coordinators = new TreeMap<>();
    private final Map<Integer, LockHandle> locks = new TreeMap<>();
    private final List<AutoCloseable> started = new ArrayList<>();
    private long stepStartNanos = System.nanoTime();

    @AfterEach
    void stop() throws Exception {
        traffic.close();
        locks.values().forEach(LockHandle::close);
        coordinators.values().forEach(Coordinator::close);
        for (AutoCloseable part : started) {
            part.close();
        }
    }

    @Test
    void renewalRollingRestartAndRebalancingAreInvisible() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "skipped: openssl is not installed");
        TestCluster cluster = start();
        checkStep("start");

        List<SatelliteOverview.Certificate> before = overview(cluster, 1).certificates();
        issueParentCertificate(400);
        cluster.reconfigure(plan -> {});
        for (int node = 1; node <= 3; node++) {
            int id = node;
            Await.untilAsserted(
                    "node " + id + " uses the new certificate",
                    () -> assertNotEquals(before, overview(cluster, id).certificates()));
            Await.until(
                    "node " + id + " has replaced its connections",
                    TIMEOUT,
                    () -> !SatelliteCrowd.command(cluster.node(id), "status").contains("previous credentials"));
        }
        checkStep("renewal");

        for (int node = 1; node <= 3; node++) {
            restart(cluster, node);
        }

        cluster.reconfigure(plan -> plan.set("satellites.rebalance", "yes")
                .set("satellites.rebalance_delay", "1")
                .set("satellites.rebalance_rate", "16"));
        Await.until("satellites have returned to node 3", TIMEOUT, () -> satellitesOf(3) >= COUNT / 4);
        checkStep("rebalancing");
    }

    private TestCluster start() throws Exception {
        ClusterPlan plan = TestCluster.of(3)
                .satellites(COUNT)
                .set("totem.large_groups", "numbers")
                .set("satellites.rebalance", "no")
                .tokenMillis(TOKEN_MILLIS)
                .distribution(Path.of(System.getProperty("full.dir")))
                .timeout(TIMEOUT);
        credentials("parent").forEach(plan::set);
        TestCluster cluster = plan.prepare();
        started.add(cluster);
        satellites.addAll(cluster.satellites());
        String addresses = satellites.stream()
                .map(satellite -> "IP:" + LocalSatellites.address(satellite))
                .collect(Collectors.joining(","));
        issue("ca", 3650, "");
        issue("edge", 365, signedFor("serverAuth") + " -addext subjectAltName=" + addresses);
        issueParentCertificate(365);
        LocalSatellites.useCredentials(
                satellites, KeyOnlyConfiguration.of(directory.resolve("corosync.conf"), credentials("edge")));
        cluster.start();
        cluster.awaitRing();
        cluster.awaitSatellites();
        for (int node = 1; node <= 3; node++) {
            startClients(cluster, node);
        }
        for (TestSatellite satellite : satellites) {
            traffic.join(satellite.id(), satellite.cpg(), satellite.id() < FIRST + SENDERS);
        }
        Await.until("all have joined", TIMEOUT, traffic::isComplete);
        traffic.changesOfSatellites.reset();
        for (int i = 0; i < HOLDERS; i++) {
            TestSatellite satellite = satellites.get(i * COUNT / HOLDERS);
            Coordinator coordinator =
                    Coordinator.builder(satellite.cpg()).inMemory().open();
            coordinators.put(satellite.id(), coordinator);
            locks.put(
                    satellite.id(),
                    Await.result(
                            "a lock is granted",
                            TIMEOUT,
                            coordinator.lock("lock " + satellite.id()).acquireAsync()));
        }
        return cluster;
    }

    private void startClients(TestCluster cluster, int node) {
        Cpg cpg = cluster.node(node).service(Cpg.class);
        traffic.join(node, cpg, true);
        coordinators.put(
                node, Coordinator.builder(cpg).voters(1, 2, 3).inMemory().open());
    }

    private void restart(TestCluster cluster, int node) throws Exception {
        int other = node % 3 + 1;
        Await.until("the other parents can take over", TIMEOUT, () -> hasAllSpares(cluster));
        checkStep("spare connections before the stop of node " + node);
        long moving = satellitesOf(node);
        if (node == 1) {
            SatelliteCrowd.command(cluster.node(other), "drain", "" + node);
        } else {
            beginCleanStop(cluster.node(node).context());
        }
        assertEquals(0, satellitesOf(node) + satellitesOf(0));
        checkStep("drain of " + moving + " satellites from node " + node);

        traffic.forget(node);
        coordinators.remove(node).close();
        cluster.stop(node);
        cluster.start(node);
        cluster.awaitRing();
        startClients(cluster, node);
        Await.until("node " + node + " votes again", TIMEOUT, coordinators.get(node)::isAvailable);
        checkStep("restart of node " + node);
    }

    /** Does what the launcher does before it stops the bundles. */
    private static void beginCleanStop(BundleContext node) throws Exception {
        for (var work : node.getServiceReferences(LongSupplier.class, "(carousel.drain=true)")) {
            Await.until(
                    "the node may stop", TIMEOUT, () -> node.getService(work).getAsLong() == 0);
        }
    }

    /** Waits until the messages reach all members again, checks the locks and the numbers, and prints the figures. */
    private void checkStep(String step) throws InterruptedException {
        Await.until("the group is complete after the " + step, TIMEOUT, traffic::isComplete);
        Await.until("all receive messages after the " + step, TIMEOUT, traffic.flowsAgain());
        List<Integer> losers =
                locks.keySet().stream().filter(id -> !locks.get(id).isHeld()).toList();
        System.out.printf(
                "%s: %d s; so far %d deliveries, %d announced gaps, %d of %d locks lost%n",
                step,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - stepStartNanos),
                traffic.deliveries.sum(),
                traffic.announcedGaps.sum(),
                losers.size(),
                locks.size());
        stepStartNanos = System.nanoTime();
        assertEquals(List.of(), traffic.silentGaps.stream().limit(10).toList(), step);
        assertEquals(0, traffic.announcedGaps.sum(), step + ": gaps");
        assertEquals(0, traffic.changesOfSatellites.sum(), step + ": leaves and joins of satellites");
        assertEquals(List.of(), losers, step + ": these satellites have lost their locks");
        // The voters must agree, or a holder would merely not have noticed its loss.
        Coordinator voter = coordinators.values().iterator().next();
        locks.forEach((id, lock) -> assertEquals(
                lock.fencingToken(),
                voter.lock("lock " + id).holder().orElseThrow().fencingToken(),
                step));
    }

    private static boolean hasAllSpares(TestCluster cluster) throws ReflectiveOperationException {
        for (int node = 1; node <= 3; node++) {
            if (!SatelliteCrowd.command(cluster.node(node), "spares", "--json")
                    .matches("(?s).*\"ready\": (\\d+),\\s*\"wanted\": \\1\\b.*")) {
                return false;
            }
        }
        return true;
    }

    private long satellitesOf(int parent) {
        return satellites.stream()
                .filter(satellite -> satellite.parent() == parent)
                .count();
    }

    private static SatelliteOverview overview(TestCluster cluster, int node) throws Exception {
        return Await.result(
                "the overview", cluster.node(node).service(Satellites.class).overview());
    }

    private Map<String, String> credentials(String holder) {
        return Map.of(
                "satellites.certfile", directory.resolve(holder + ".pem").toString(),
                "satellites.keyfile", directory.resolve(holder + ".key").toString(),
                "satellites.cafile", directory.resolve("ca.pem").toString());
    }

    private void issueParentCertificate(int days) throws Exception {
        issue("parent", days, signedFor("clientAuth"));
    }

    private static String signedFor(String usage) {
        return "-CA ca.pem -CAkey ca.key -addext basicConstraints=CA:false -addext extendedKeyUsage=" + usage;
    }

    private void issue(String name, int days, String options) throws Exception {
        String command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -days " + days
                + " -subj /CN=" + name + " -keyout " + name + ".key -out " + name + ".pem " + options;
        ProgramRun made = ProgramRun.of(directory, List.of("sh", "-ec", "cd \"$0\"; " + command, directory.toString()));
        assertEquals(0, made.status(), made::toString);
    }
}
