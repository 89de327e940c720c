package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects the same faults under keepalived and under Carousel, and compares which server a client reaches. */
@Soak.Keepalived
class KeepalivedComparisonIT {
    /** Server 1 has the priority 200 and {@code firstState}; server 2 has 100 and the state BACKUP. */
    private record Instance(String name, String address, String firstState, String settings) {}

    private static final List<Instance> INSTANCES = List.of(
            new Instance("plain", "192.0.2.11/24", "BACKUP", "notify NOTIFY"),
            new Instance("ipv6", "2001:db8::12/64", "MASTER", ""),
            new Instance("outside", "203.0.113.13/32", "MASTER", ""),
            new Instance("nopreempt", "192.0.2.14", "BACKUP", "nopreempt"),
            new Instance("master_nopreempt", "192.0.2.15", "MASTER", "nopreempt"),
            new Instance("required", "192.0.2.16", "BACKUP", "track_script {\nhealthy\n}"),
            new Instance("lowered", "192.0.2.17", "BACKUP", "track_script {\nhealthy weight -150\n}"),
            new Instance("raised", "192.0.2.18", "BACKUP", "track_script {\nhealthy weight 120\n}"),
            new Instance("light", "192.0.2.19", "BACKUP", "track_script {\nhealthy weight -50\n}"));

    /** Prints, for each address, the last digit of the MAC address that responds to the client, or a dash. */
    private static final String OBSERVE = """
            ip neighbour flush all
            for address; do ping -c 1 -W 1 "$address" > /dev/null 2>&1 & done
            wait
            for address; do
                mac=$(ip neighbour show "$address" | sed -n 's/.*lladdr [0-9:]*\\([0-9]\\) .*/\\1/p')
                printf %s "${mac:--}"
            done
            """;

    @TempDir
    Path directory;

    private static String configuration(int server, Path notify) {
        StringBuilder text = new StringBuilder("""
                vrrp_script healthy {
                    script "/bin/ip link show healthy"
                    interval 1
                    timeout 20
                    rise 1
                    fall 1
                }
                """);
        for (Instance instance : INSTANCES) {
            text.append(String.join(
                    "\n",
                    "vrrp_instance " + instance.name() + " {",
                    "interface eth0",
                    "virtual_router_id " + (1 + INSTANCES.indexOf(instance)),
                    "state " + (server == 1 ? instance.firstState() : "BACKUP"),
                    "priority " + (server == 1 ? 200 : 100),
                    instance.settings().replace("NOTIFY", notify.toString()),
                    "virtual_ipaddress {",
                    instance.address(),
                    "}",
                    "}\n"));
        }
        return text.toString();
    }

    private static String ip(Instance instance) {
        return instance.address().replaceAll("/.*", "");
    }

    /** Returns the servers that have each address, among those that are connected to the client. */
    private static String holders(String system, List<Integer> connected) throws IOException, InterruptedException {
        List<String> addresses =
                List.of(MaglevLab.run(system + 1, "ip", "address"), MaglevLab.run(system + 2, "ip", "address"));
        StringBuilder holders = new StringBuilder();
        for (Instance instance : INSTANCES) {
            StringJoiner servers = new StringJoiner("+").setEmptyValue("-");
            connected.stream()
                    .filter(server -> addresses.get(server - 1).contains(" " + ip(instance) + "/"))
                    .forEach(server -> servers.add(server.toString()));
            holders.append(servers);
        }
        return holders.toString();
    }

    /** Waits until both systems have these owners, which are one character for each instance. */
    private static void awaitOwners(String step, String expected, Integer... connected) throws InterruptedException {
        for (String system : KeepalivedPairs.SYSTEMS) {
            Await.untilAsserted(system + " has the owners " + expected + " " + step, () -> {
                assertEquals(expected, holders(system, List.of(connected)));
                List<String> command = MaglevLab.command(system + 3, "sh", "-c", OBSERVE, "sh");
                INSTANCES.forEach(instance -> command.add(ip(instance)));
                assertEquals(expected, MaglevLab.run(command), "as the client sees it");
            });
        }
    }

    /** Returns the calls of the notify script, without a BACKUP just before STOP, and without one repeated MASTER. */
    private List<String> calls(String system) throws IOException {
        return Files.readString(directory.resolve(MaglevLab.NAME + "-" + system + "1.calls"))
                .replaceAll(".* BACKUP .*\n(?=.* STOP )", "")
                .replaceAll("(.* MASTER .*\n)\\1", "$1")
                .lines()
                .toList();
    }

    @Test
    void sameServerOwnsEachAddressAfterEachFault() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        assumeTrue(Files.exists(KeepalivedPairs.KEEPALIVED), "skipped: the package keepalived is not installed");
        Path notify = Files.writeString(
                directory.resolve("notify"), "#!/bin/sh\necho \"$*\" >> \"${0%/*}/$(/bin/ip netns identify).calls\"\n");
        Files.setPosixFilePermissions(notify, PosixFilePermissions.fromString("rwx------"));
        KeepalivedPairs pairs = new KeepalivedPairs(directory);
        try {
            pairs.start(configuration(1, notify), configuration(2, notify));
            awaitOwners("after the start", "111111111", 1, 2);
            failChecks();
            restartOwner(pairs);
            cutOffOwners(pairs);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + pairs.logs(), e);
        } finally {
            pairs.close();
        }
    }

    private static void failChecks() throws IOException, InterruptedException {
        KeepalivedPairs.run(1, "ip link delete healthy");
        awaitOwners("while the check fails on server 1", "111112221", 1, 2);
        KeepalivedPairs.run(2, "ip link delete healthy");
        awaitOwners("while the check fails on both", "11111-111", 1, 2);
        KeepalivedPairs.run(1, "ip link add healthy type bridge");
        KeepalivedPairs.run(2, "ip link add healthy type bridge");
        awaitOwners("after the checks have recovered", "111111111", 1, 2);
    }

    private void restartOwner(KeepalivedPairs pairs) throws IOException, InterruptedException {
        pairs.stop(1);
        awaitOwners("after server 1 has stopped", "222222222", 1, 2);
        pairs.restart(1);
        awaitOwners("after server 1 has restarted", "111211111", 1, 2);
        List<String> expected = List.of("BACKUP", "MASTER", "STOP", "BACKUP", "MASTER").stream()
                .map(state -> "INSTANCE plain " + state + " 200")
                .toList();
        for (String system : KeepalivedPairs.SYSTEMS) {
            Await.untilAsserted(system + " has run the notify script", () -> assertEquals(expected, calls(system)));
        }
        assertFalse(pairs.carouselLog(1).contains("Another host"));
    }

    /** The switch port stops forwarding but keeps its carrier. */
    private static void cutOffOwners(KeepalivedPairs pairs) throws IOException, InterruptedException {
        KeepalivedPairs.run(0, "ip link set port2 nomaster");
        awaitOwners("while server 2 is cut off", "111111111", 1);
        KeepalivedPairs.run(0, "ip link set port2 master br0");
        awaitOwners("after server 2 is back", "111111111", 1, 2);
        KeepalivedPairs.run(0, "ip link set port1 nomaster");
        awaitOwners("while server 1 is cut off", "222222222", 2);
        Await.untilAsserted("server 1 has given up the addresses", () -> {
            assertEquals("---------", holders("carousel", List.of(1)));
            assertTrue(pairs.carouselLog(1).contains("cut off from the network on eth0, which server2 (id 2) reaches"));
        });
    }
}
