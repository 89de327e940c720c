package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Disturbs the system around one balancer in a seeded order ({@code -Dcarousel.seed}). Each time, the balancer must
 * forward again, or withdraw its address and say why. The test prints how long that takes.
 */
@Soak.Balancer
class MaglevRecoveryIT {
    private static final long SEED = Long.getLong("carousel.seed", 1);
    private static final String ADDRESS = "192.0.2.10";

    /** Writes its action to a file, and fails while another file exists. */
    private static final String HOOK = """
            #!/bin/sh
            test ! -e "$0.broken" && echo "$1" > "$0.new" && mv "$0.new" "$0.last"
            """;

    /**
     * One disturbance.
     *
     * @param namespace where the shell commands run
     * @param repair the administrator's repair; empty if the node must repair it
     * @param reported what the status must show until the repair
     * @param withdraws whether the address must be withdrawn until the repair
     */
    private record Disturbance(String namespace, String command, String repair, String reported, boolean withdraws) {
        static Disturbance repairedByNode(String command) {
            return new Disturbance("m1", command, "", "", false);
        }
    }

    @TempDir
    static Path directory;

    private static MaglevLab lab;

    @AfterAll
    static void end() throws Exception {
        if (lab != null) {
            lab.close();
        }
    }

    private static List<Disturbance> disturbances(Random random, Path hook) {
        String backend = "b" + (1 + random.nextInt(3));
        String forwarding = "sysctl -q -w net.ipv4.ip_forward=";
        List<Disturbance> all = new ArrayList<>(List.of(
                Disturbance.repairedByNode("ip route del " + ADDRESS),
                Disturbance.repairedByNode("ip route replace blackhole " + ADDRESS),
                Disturbance.repairedByNode("ip link set maglev down"),
                Disturbance.repairedByNode("ip link del maglev"),
                Disturbance.repairedByNode("ip neighbour flush all"),
                new Disturbance("m1", forwarding + 0, forwarding + 1, "ip_forward", true),
                new Disturbance(
                        "m1",
                        "ip rule add to 10.88.0.0/24 prohibit",
                        "ip rule del to 10.88.0.0/24 prohibit",
                        "Not served by this node",
                        true),
                new Disturbance(
                        "m1",
                        "touch " + hook + ".broken && " + forwarding + 0,
                        "rm " + hook + ".broken " + hook + ".last && " + forwarding + 1,
                        "the state of the route is unknown",
                        false),
                new Disturbance(
                        backend,
                        "ip route add blackhole " + ADDRESS + " && ip address del " + ADDRESS + "/32 dev lo",
                        "ip address add " + ADDRESS + "/32 dev lo && ip route del blackhole " + ADDRESS,
                        " 0  gre    dead: port 80 of " + ADDRESS,
                        false)));
        Collections.shuffle(all, random);
        return all;
    }

    @Test
    void forwardsAgainOrWithdrawsAndSaysWhy() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path hook = Files.writeString(directory.resolve("hook"), HOOK);
        Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
        String configuration = Files.readString(MaglevLab.COMMANDS.resolve("maglev-demo.conf"))
                .replace("\nmaglev {\n", "\nmaglev {\nhook: " + hook + "\n");
        lab = new MaglevLab(directory);
        lab.start(Files.writeString(directory.resolve("corosync.conf"), configuration), 1);
        awaitService("the start");
        for (Disturbance disturbance : disturbances(new Random(SEED), hook)) {
            String name = "\"" + disturbance.command() + "\" (seed " + SEED + ")";
            MaglevLab.run(disturbance.namespace(), "sh", "-c", disturbance.command());
            if (!disturbance.repair().isEmpty()) {
                awaitReport(disturbance, name);
                MaglevLab.run(disturbance.namespace(), "sh", "-c", disturbance.repair());
            }
            awaitService(name);
        }
        assertEquals("web/10.88.0.11: state draining", lab.node(1).shell("carousel:maglev drain 10.88.0.11"));
        Await.untilAsserted("the backend drains", () -> assertEquals(List.of("draining", "up", "up"), lab.states(1)));
    }

    private static String lastHookCall() throws IOException {
        Path file = directory.resolve("hook.last");
        return Files.exists(file) ? Files.readString(file).strip() : "none";
    }

    private static void awaitReport(Disturbance disturbance, String name) throws InterruptedException {
        long begin = System.nanoTime();
        Await.untilAsserted("the node reports " + name, () -> {
            String status = lab.node(1).shell("carousel:maglev");
            assertTrue(status.contains(disturbance.reported()), status);
            assertEquals(disturbance.withdraws() ? "withdraw" : "announce", lastHookCall(), status);
        });
        print("reported", name, begin);
    }

    private static void awaitService(String name) throws InterruptedException {
        long begin = System.nanoTime();
        Await.untilAsserted("the node forwards after " + name, () -> {
            String status = lab.node(1).shell("carousel:maglev");
            assertTrue(status.contains("ready, announced"), status);
            assertEquals(List.of("up", "up", "up"), lab.states(1));
            assertEquals("announce", lastHookCall());
            assertTrue(MaglevLab.run("m1", "ip", "route", "get", ADDRESS).contains("dev maglev"));
            assertTrue(MaglevLab.answer(ADDRESS).startsWith("b"));
        });
        print("forwards", name, begin);
    }

    private static void print(String event, String name, long beginNanos) {
        long millis = Duration.ofNanos(System.nanoTime() - beginNanos).toMillis();
        System.out.println(event + " after " + millis + " ms: " + name);
    }
}
