package carousel.itests.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.JoinSecret;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies random edits by a reload, a rolling restart and a full restart, and compares what then runs on the hosts. */
class FileIsTheTruthIT {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final String DRAINED = "10.77.0.51";

    /** The values that an edit changes. An application sleeps for as many seconds as its number. */
    private record Edit(int singleton, int application, int address, String check, int satellite, String log) {
        static Edit random(Random random) {
            return new Edit(
                    7000 + random.nextInt(3),
                    8000 + random.nextInt(3),
                    100 + random.nextInt(3),
                    "check" + random.nextInt(3),
                    1001 + random.nextInt(3),
                    "log" + random.nextInt(3));
        }

        String sections() {
            return """
                    logging {
                    to_logfile: yes
                    logfile: /var/log/corosync/%6$s
                    }
                    sam {
                    application {
                    name: single
                    singleton: True
                    command: sleep %1$d
                    }
                    application {
                    name: app%2$d
                    command: sleep %2$d
                    }
                    }
                    maglev {
                    floating.at%3$d.addr: 10.77.0.%3$d
                    floating.at%3$d.whole: False
                    floating.at%3$d.check: %4$s
                    check.%4$s.type: command
                    command.%4$s: /bin/true
                    pool.web.backends: 10.77.0.51 10.77.0.52
                    }
                    satellites {
                    edge%5$d {
                    nodeid: %5$d
                    address: 10.77.0.60
                    }
                    }
                    """.formatted(singleton, application, address, check, satellite, log);
        }

        List<String> expected() {
            List<String> facts = new ArrayList<>(List.of("process " + singleton, "address " + address));
            IDS.forEach(id ->
                    facts.addAll(List.of("process " + application, check, "satellite " + satellite, log, "draining")));
            return facts.stream().sorted().toList();
        }
    }

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private String ringSections = "";

    @AfterEach
    void close() throws Exception {
        if (ring != null) {
            ring.close();
        }
    }

    private void start(Edit edit) throws Exception {
        Optional<String> missing = NamespaceRing.missing(0);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = NamespaceRing.started(
                Path.of(System.getProperty("full.dir")),
                directory,
                0,
                IDS.size(),
                (started, id) -> {
                    ringSections = Files.readString(started.configuration(id));
                    Files.writeString(
                            started.configuration(id), ringSections + JoinSecret.addTo(edit.sections(), directory));
                },
                "--token",
                "5000");
        Await.untilAsserted("the backend drains", () -> ring.node(1).shell("carousel:maglev drain " + DRAINED));
        awaitRunning(edit, "the start");
    }

    private void write(Edit edit) throws IOException {
        for (int id : IDS) {
            Files.writeString(ring.configuration(id), ringSections + JoinSecret.addTo(edit.sections(), directory));
        }
    }

    private void reload(Edit edit) throws Exception {
        write(edit);
        ring.node(1).shell("carousel:reload");
        awaitRunning(edit, "a reload");
    }

    private void restart(List<Integer> ids) throws Exception {
        for (int id : ids) {
            assertEquals(0, ring.node(id).stop());
        }
        ring.start(ids);
        ring.awaitRing(1, 2, 3);
    }

    @Test
    @Soak.Reload
    void allThreeWaysGiveTheSameResult() throws Exception {
        Random random = new Random(Long.getLong("carousel.seed", 1));
        Edit before = Edit.random(random);
        start(before);
        for (int round = 0; round < Integer.getInteger("carousel.edits", 2); round++) {
            Edit after = Edit.random(random);
            reload(after);

            reload(before);
            write(after);
            for (int id : IDS) {
                restart(List.of(id));
            }
            awaitRunning(after, "a rolling restart");

            reload(before);
            write(after);
            restart(IDS);
            awaitRunning(after, "a full restart");
            before = after;
        }
    }

    @Test
    void serviceContinuesAndStatusNamesEachDifference() throws Exception {
        Edit before = new Edit(7000, 8000, 100, "check0", 1001, "log0");
        Edit after = new Edit(7000, 8000, 101, "check1", 1001, "log0");
        start(before);
        write(after);
        awaitStatus("The running configuration differs from corosync.conf in maglev.check.check0.type");

        restart(List.of(2));
        restart(List.of(3));
        awaitStatus("differs in the section maglev. One version is on node1. Another is on node2, node3.");
        awaitStatus("node2, node3: The load balancer does not run the values");
        ring.node(1).shell("cluster standby");
        Await.untilAsserted("another node serves the old address", () -> {
            assertEquals(List.of(), addresses(1));
            assertEquals(before.expected(), observe());
        });
        ring.node(1).shell("cluster unstandby");

        Files.writeString(ring.configuration(1), ringSections + after.sections().replace("False", "perhaps"));
        IOException rejected =
                assertThrows(IOException.class, () -> ring.node(1).shell("carousel:reload"));
        assertTrue(
                rejected.toString().contains("Nothing was changed: maglev: the section is rejected"),
                rejected::toString);
        reload(after);

        ringSections += "quorum {\nwait_for_all: 1\n}\nsystem {\npriority: 5\n}\n";
        write(after);
        IOException incomplete =
                assertThrows(IOException.class, () -> ring.node(1).shell("carousel:reload"));
        assertTrue(incomplete.toString().contains("'system.priority'"), incomplete::toString);
        awaitStatus("a reload cannot change quorum.wait_for_all, system.priority.");
    }

    private void awaitStatus(String text) throws InterruptedException {
        Await.untilAsserted("the status has " + text, () -> {
            String status = ring.node(1).shell("cluster status --json");
            assertTrue(status.contains(text), status);
        });
    }

    private void awaitRunning(Edit edit, String way) throws InterruptedException {
        Await.untilAsserted(edit + " runs after " + way, () -> {
            assertEquals(edit.expected(), observe());
            String status = ring.node(1).shell("cluster status --json");
            assertEquals(List.of(), find("(files_differ|file_not_\\w+|keys_not_in_file)", status), status);
        });
    }

    /** Returns the facts of all nodes. It takes the processes, addresses and log files from the kernel. */
    private List<String> observe() throws Exception {
        List<String> facts = new ArrayList<>();
        for (int id : IDS) {
            NodeProcess node = ring.node(id);
            node.process()
                    .descendants()
                    .filter(process -> process.info().command().orElse("").endsWith("/sleep"))
                    .flatMap(process ->
                            find(" ([78]00\\d)$", process.info().commandLine().orElse("")).stream())
                    .forEach(seconds -> facts.add("process " + seconds));
            addresses(id).forEach(number -> facts.add("address " + number));
            facts.addAll(find("/corosync/(log\\d)", run(List.of("ls", "-l", "/proc/" + node.pid() + "/fd/"))));
            String keys = node.shell("cmapctl maglev.");
            facts.addAll(find("maglev\\.check\\.(\\w+)\\.type", keys));
            facts.addAll(find(DRAINED + "\\.state .*= (\\w+)", keys));
            find("(?m)^(\\d+) \\(edge", node.shell("satellites")).forEach(number -> facts.add("satellite " + number));
        }
        return facts.stream().sorted().toList();
    }

    private List<String> addresses(int id) throws Exception {
        return find(
                "inet 10\\.77\\.0\\.(1\\d\\d)/",
                run(List.of("nsenter", "-n", "-t", "" + ring.node(id).pid(), "ip", "address")));
    }

    private String run(List<String> command) throws Exception {
        return ProgramRun.of(directory, command).output();
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
