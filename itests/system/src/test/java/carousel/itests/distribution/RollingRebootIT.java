package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.BootedHosts;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reboots three hosts in turn, as docs/operating/maintenance.md describes, while a fourth requests the service of
 * docs/tutorials/getting-started.md. The script {@code service-watch} makes all observations, without asking Carousel.
 */
@Alone
@Soak.Packaging
class RollingRebootIT {
    private static final List<String> NODES = List.of("node1", "node2", "node3");
    private static final String CLIENT = "client";
    private static final String EVENTS = "root/events";

    private static final String HOME = "usr/share/carousel";

    /** The client never asks for an address again, so it reaches a new owner only if that owner announces itself. */
    private static final String KEEP_ARP_ENTRIES =
            "ip ntable change name arp_cache dev eth0 base_reachable 3600000 delay_probe 3600000";

    private static final String INSTALL = """
            set -e
            rm -rf /var/lib/apt/lists/* /etc/corosync/authkey
            sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
            apt-get --yes "$@" install /root/carousel.deb
            mkdir -p /srv/www
            echo "Hello from $(hostname)" > /srv/www/index.html
            """;

    private record Answer(String node, long connectedMillis) {}

    /** One process of the service. The last one has no end yet. */
    private record Run(String node, long startedMillis, long servingMillis, long closedMillis, long exitedMillis) {}

    @TempDir
    Path directory;

    private BootedHosts hosts;

    @AfterEach
    void end() throws Exception {
        if (hosts != null) {
            hosts.end();
        }
    }

    @Test
    void rollingRebootWithStandbyHasOneOwnerAndOnlyPlannedMoves() throws Exception {
        Packages.assumeInstalled("/usr/bin/systemd-nspawn", "/usr/bin/apt-get", "/usr/bin/python3");
        hosts = new BootedHosts(
                directory,
                "BOOTED_HOSTS=node1=192.0.2.1 node2=192.0.2.2 node3=192.0.2.3 client=192.0.2.9",
                "BOOTED_OPTIONS=--link-journal=no"); // a host keeps this machine's id, and so would not boot again
        Optional<String> reason = hosts.boot();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElse(""));
        install();
        createCluster();
        List<String> owners = new ArrayList<>(List.of(awaitAnswer("")));

        for (String node : NODES) {
            String other = NODES.get((NODES.indexOf(node) + 1) % NODES.size());
            cluster(other, "move", "web", node);
            if (!owners.get(owners.size() - 1).equals(node)) {
                owners.add(awaitAnswer(owners.get(owners.size() - 1)));
                assertEquals(node, owners.get(owners.size() - 1));
            }
            cluster(other, "standby", node);
            owners.add(awaitAnswer(node));
            reboot(node);
            Await.untilAsserted(node + " is back, and still in standby", () -> {
                ProgramRun move = hosts.run(node, "carousel", "cluster", "move", "web", node);
                assertTrue(move.errors().contains("that node is in standby"), move::toString);
            });
            cluster(node, "unstandby");
        }
        assertEquals(owners.get(owners.size() - 1), awaitAnswer(""));

        List<Run> runs = runs();
        assertEquals(owners, runs.stream().map(Run::node).toList(), "Only the planned moves start the service");
        List<List<Answer>> answers = answersByRun(runs);
        for (int next = 1; next < runs.size(); next++) {
            printMove(runs.get(next - 1), answers.get(next - 1), runs.get(next), answers.get(next));
        }
    }

    /** These times depend on the machine. {@code MaintenanceTest} limits the interruption in simulated time. */
    private static void printMove(Run from, List<Answer> before, Run to, List<Answer> after) {
        String move = "The move from " + from.node() + " to " + to.node();
        long firstMillis = after.get(0).connectedMillis();
        long stopMillis = Math.max(0, from.exitedMillis() - from.closedMillis());
        long startMillis = to.servingMillis() - to.startedMillis();
        long outageMillis = firstMillis - before.get(before.size() - 1).connectedMillis();
        String result = "%s interrupted the service for %d ms; the stop took %d ms, and the start %d ms"
                .formatted(move, outageMillis, stopMillis, startMillis);
        System.out.println(result);
    }

    // ---- the hosts

    /** The start-up caches take most of an installation's CPU time, so only the first host creates them. */
    private void install() throws Exception {
        Path archive = Packages.buildFull("1.0.0", directory.resolve("carousel.deb"));
        for (String node : NODES) {
            Files.copy(archive, hosts.file(node, "root/carousel.deb"));
        }
        String first = NODES.get(0);
        hosts.done(first, "sh", "-c", INSTALL);
        for (String node : NODES.subList(1, NODES.size())) {
            hosts.done(
                    node,
                    "sh",
                    "-c",
                    INSTALL,
                    "sh",
                    "-oDPkg::Options::=--path-exclude=/" + HOME + "/bin/carousel-archive");
            ProgramRun copy = ProgramRun.of(
                    directory,
                    List.of(
                            "cp",
                            "--archive",
                            "--update",
                            hosts.file(first, HOME) + "/.",
                            hosts.file(node, HOME) + "/."));
            assertEquals(0, copy.status(), copy::toString);
            // A node ignores caches that are older than the installation of its jars.
            hosts.done(node, "sh", "-c", "cd /" + HOME + " && touch bundle-cache/home *.jsa");
        }
    }

    private void createCluster() throws Exception {
        Matcher join = Pattern.compile("carousel cluster join (\\S+) (CRSL\\S+)")
                .matcher(cluster("node1", "init", "--cluster-name", "demo"));
        for (String node : NODES.subList(1, NODES.size())) {
            assertTrue(join.find());
            cluster(node, "join", join.group(1), join.group(2));
        }
        for (String node : NODES) {
            watchServer(node);
        }
        hosts.done(CLIENT, "sh", "-c", KEEP_ARP_ENTRIES);
        watch(CLIENT, "request", "192.0.2.100", "8080");
        Matcher service = Pattern.compile("(?s)```\n(sam \\{.*?)```")
                .matcher(Files.readString(Path.of(System.getProperty("docs.dir"), "tutorials/getting-started.md")));
        assertTrue(service.find(), "The tutorial has no section sam");
        hosts.write(
                "node1",
                "root/new.conf",
                Files.readString(hosts.file("node1", "etc/corosync/corosync.conf")) + service.group(1));
        cluster("node1", "apply", "/root/new.conf");
    }

    private String cluster(String node, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("carousel", "cluster"));
        command.addAll(List.of(arguments));
        return hosts.done(node, command.toArray(String[]::new));
    }

    private void reboot(String node) throws Exception {
        hosts.reboot(node);
        watchServer(node);
    }

    // ---- the observations

    private void watchServer(String node) throws Exception {
        watch(node, "process", "8080", "www-data");
    }

    private void watch(String host, String... arguments) throws Exception {
        hosts.write(
                host,
                "root/service-watch",
                Files.readString(Path.of(System.getProperty("native.dir"), "service-watch")));
        List<String> command = new ArrayList<>(List.of(
                "systemd-run", "--property=StandardOutput=append:/" + EVENTS, "python3", "/root/service-watch"));
        command.addAll(List.of(arguments));
        hosts.done(host, command.toArray(String[]::new));
        Await.until(host + " is watched", () -> Files.exists(hosts.file(host, EVENTS)));
    }

    /** Returns the fields of each complete line that a host has recorded. */
    private List<String[]> events(String host) throws IOException {
        String text = Files.readString(hosts.file(host, EVENTS));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", -1))
                .toList();
    }

    private List<Answer> answers() throws IOException {
        return events(CLIENT).stream()
                .map(fields -> new Answer(fields[1], Long.parseLong(fields[0])))
                .sorted(Comparator.comparingLong(Answer::connectedMillis))
                .toList();
    }

    /** Waits for a new answer from any node but one, and returns its node. */
    private String awaitAnswer(String excluded) throws Exception {
        int known = answers().size();
        List<String> found = new ArrayList<>();
        Await.until("the service answers, but not from \"" + excluded + "\"", () -> {
            answers().stream()
                    .skip(known)
                    .map(Answer::node)
                    .filter(node -> !node.equals(excluded))
                    .forEach(found::add);
            return !found.isEmpty();
        });
        return found.get(0);
    }

    private List<Run> runs() throws IOException {
        List<Run> runs = new ArrayList<>();
        for (String node : NODES) {
            List<Map<String, Long>> processes = new ArrayList<>();
            for (String[] event : events(node)) {
                if (event[1].equals("started")) {
                    processes.add(new HashMap<>());
                }
                processes.get(processes.size() - 1).put(event[1], Long.parseLong(event[0]));
            }
            processes.forEach(times -> runs.add(new Run(
                    node,
                    times.get("started"),
                    times.get("serving"),
                    times.getOrDefault("closed", Long.MAX_VALUE),
                    times.getOrDefault("exited", Long.MAX_VALUE))));
        }
        runs.sort(Comparator.comparingLong(Run::startedMillis));
        return runs;
    }

    /** Splits the answers where their node changes, and checks that the nodes answered in the order of the runs. */
    private List<List<Answer>> answersByRun(List<Run> runs) throws IOException {
        List<List<Answer>> groups = new ArrayList<>();
        List<String> nodes = new ArrayList<>();
        for (Answer answer : answers()) {
            if (nodes.isEmpty() || !nodes.get(nodes.size() - 1).equals(answer.node())) {
                nodes.add(answer.node());
                groups.add(new ArrayList<>());
            }
            groups.get(groups.size() - 1).add(answer);
        }
        assertEquals(runs.stream().map(Run::node).toList(), nodes, "Two owners have answered in turn");
        return groups;
    }
}
