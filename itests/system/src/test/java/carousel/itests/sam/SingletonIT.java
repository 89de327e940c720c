package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a singleton with a floating address on real nodes. Its instances ignore SIGTERM and lock one shared file, so
 * the kernel detects even the shortest overlap.
 */
class SingletonIT {
    private static final String ADDRESS = "10.77.0.200";

    private static final String PROGRAM = """
            trap '' TERM
            exec 9>> starts
            flock -n 9 && result=alone || result=overlap
            echo "$NODE $CAROUSEL_SAM_FENCING_TOKEN $(id -un)-$result" >&9
            [ -e "broken$NODE" ] || exec sleep 600
            """;

    /** Its stop takes longer than the launcher's timeout for the bundles. */
    private static final String SLOW_BINDING_PROGRAM = """
            trap '[ -e hurry ] || sleep 10; echo $NODE >> stops; exit 0' TERM
            exec 9>> starts
            flock -n 9 && result=alone || result=overlap
            python3 -c 'import socket; socket.socket().bind(("%s", 8080))' || result=unbound
            echo "$NODE $CAROUSEL_SAM_FENCING_TOKEN $(id -un)-$result" >&9
            while :; do sleep 0.2; done
            """.formatted(ADDRESS);

    private static final String SECTIONS = """
            sam {
                application {
                    name: web
                    command: sh program
                    working_dir: %s
                    user: nobody
                    singleton: yes
                    stop_timeout: 2500
                    environment {
                        NODE: %d
                    }
                }
            }
            maglev {
                floating {
                    web {
                        addr: %s
                        application: web
                    }
                }
            }
            """;

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private long lastToken;

    /** Starts the nodes, and adds both sections by a reload. */
    private void start(int size, String quorumKeys) throws Exception {
        startNodes(0, size, quorumKeys);
        for (int id = 1; id <= size; id++) {
            configure(id, SECTIONS);
        }
        ring.node(1).shell("carousel:reload");
    }

    private void configure(int id, String sections) throws IOException {
        Path file = ring.configuration(id);
        String base = Files.readString(file).split("(?m)^sam ", 2)[0];
        Files.writeString(file, base + sections.formatted(directory, id, ADDRESS));
    }

    private void startNodes(int daemons, int size, String quorumKeys) throws Exception {
        Optional<String> missing = NamespaceRing.missing(daemons);
        assumeTrue(missing.isEmpty(), () -> missing.orElse(""));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(directory.resolve("program"), PROGRAM);
        Files.setPosixFilePermissions(
                Files.createFile(directory.resolve("starts")), PosixFilePermissions.fromString("rw-rw-rw-"));
        Path distribution = Path.of(System.getProperty("full.dir"));
        ring = NamespaceRing.started(distribution, directory, daemons, size - daemons, (nodes, id) -> {
            Path file = nodes.configuration(id);
            Files.writeString(file, Files.readString(file).replace("quorum {", "quorum {\n" + quorumKeys));
        });
        ring.awaitRing(IntStream.rangeClosed(1, size).boxed().toArray(Integer[]::new));
    }

    @AfterEach
    void stop() throws Exception {
        if (ring != null) {
            ring.close();
        }
    }

    private List<String> starts() throws IOException {
        return Files.readAllLines(directory.resolve("starts"));
    }

    private boolean hasAddress(int id) throws Exception {
        return ring.cluster()
                .run("exec", Integer.toString(id), "ip", "-o", "address")
                .contains(ADDRESS + "/");
    }

    /** Waits until a node other than {@code excluded} has a new instance and the address. Checks all starts so far. */
    private int awaitNewOwner(int excluded) throws Exception {
        Await.until(
                "a new instance has started",
                () -> starts().stream()
                        .map(line -> line.split(" ", -1))
                        .anyMatch(fields ->
                                Integer.parseInt(fields[0]) != excluded && Long.parseLong(fields[1]) > lastToken));
        List<String> starts = starts();
        lastToken = 0;
        for (String line : starts) {
            String[] fields = line.split(" ", -1);
            assertEquals("nobody-alone", fields[2], starts.toString());
            assertTrue(Long.parseLong(fields[1]) > lastToken, starts.toString());
            lastToken = Long.parseLong(fields[1]);
        }
        int owner = Integer.parseInt(starts.get(starts.size() - 1).split(" ", -1)[0]);
        Await.until("the address is on node " + owner, () -> hasAddress(owner));
        if (excluded != 0) {
            Await.until("the address has left node " + excluded, () -> !hasAddress(excluded));
        }
        return owner;
    }

    private void awaitOutput(int id, String command, String text) throws InterruptedException {
        Await.untilAsserted(command + " prints " + text, () -> {
            String output = ring.node(id).shell(command);
            assertTrue(output.contains(text), output);
        });
    }

    private void signal(int id, String signal) throws Exception {
        List<String> command =
                List.of("kill", "-" + signal, Long.toString(ring.node(id).pid()));
        assertEquals(new ProgramRun(0, "", ""), ProgramRun.of(directory, command));
    }

    private static int after(int id) {
        return id % 3 + 1;
    }

    @Test
    void movesWithItsAddressAfterAPartitionACleanStopAndAStandby() throws Exception {
        start(3, "");
        int first = awaitNewOwner(0);
        awaitOutput(after(first), "carousel:maglev", "idle, not in standby");
        ring.node(first).shell("carousel:sam restart web");
        assertEquals(first, awaitNewOwner(0));

        ring.cluster().run("partition", Integer.toString(first), after(first) + "," + after(after(first)));
        int second = awaitNewOwner(first);
        ring.cluster().run("heal");
        awaitOutput(first, "carousel:sam --json", "\"owner\": " + second + ", \"fencing_token\": " + lastToken);

        assertEquals(0, ring.node(second).stop());
        int third = awaitNewOwner(second);

        int last = after(second) == third ? after(third) : after(second);
        String output = ring.node(last).shell("carousel:cluster standby " + third);
        assertTrue(output.contains("(id " + last + ")."), output);
        assertEquals(last, awaitNewOwner(third));
    }

    @Test
    void bindsToItsAddressAndGetsItsFullStopTimeoutWhenTheNodeStops() throws Exception {
        startNodes(0, 3, "");
        Path stops = Files.createFile(directory.resolve("stops"));
        Files.setPosixFilePermissions(stops, PosixFilePermissions.fromString("rw-rw-rw-"));
        Files.writeString(directory.resolve("program"), SLOW_BINDING_PROGRAM);
        for (int id = 1; id <= 3; id++) {
            configure(id, SECTIONS.replace("stop_timeout: 2500", "stop_timeout: 60000"));
        }
        ring.node(1).shell("carousel:reload");
        int first = awaitNewOwner(0);
        assertEquals(0, ring.node(first).stop());
        assertEquals(List.of(Integer.toString(first)), Files.readAllLines(stops));
        awaitNewOwner(first);
        Files.writeString(directory.resolve("hurry"), "");
    }

    @Test
    void guardStopsTheInstanceOfAFrozenOwner() throws Exception {
        start(3, "");
        int first = awaitNewOwner(0);
        int second;
        signal(first, "STOP");
        try {
            second = awaitNewOwner(first);
        } finally {
            signal(first, "CONT");
        }
        List<String> starts = starts();
        awaitOutput(first, "carousel:sam --json", "\"owner\": " + second + ", \"fencing_token\": " + lastToken);
        awaitOutput(first, "carousel:sam", "idle");
        assertEquals(starts, starts());
        assertFalse(hasAddress(first));
        assertFalse(ring.log(first).contains("was killed by signal"), "A lost lease is no failure of the application");
    }

    @Test
    void survivesBundleUpdatesACrashLoopAndKilledNodes() throws Exception {
        start(3, "");
        int owner = awaitNewOwner(0);
        for (String bundle : List.of("carousel.service.sam", "carousel.service.cpg", "carousel.engine")) {
            ring.node(owner)
                    .shell("felix:update " + bundle + " "
                            + NamespaceRing.jar(bundle).toUri());
            owner = awaitNewOwner(0);
        }
        Path broken = Files.createFile(directory.resolve("broken" + owner));
        ring.node(owner).shell("carousel:sam restart web");
        owner = awaitNewOwner(owner);
        Files.delete(broken);

        ring.kill(owner);
        int last = awaitNewOwner(owner);
        ring.kill(after(owner));
        ring.kill(after(after(owner)));
        ring.start(List.of(after(last), after(after(last))));
        awaitNewOwner(last);
    }

    @Test
    void twoNodesHandOverAtAStopButNeedAConfirmationAfterACrash() throws Exception {
        start(2, "two_node: 1");
        int first = awaitNewOwner(0);
        assertEquals(0, ring.node(first).stop());
        int second = awaitNewOwner(first);
        ring.start(first);
        awaitOutput(first, "carousel:sam", "idle");
        ring.kill(second);
        awaitOutput(first, "carousel:sam", "carousel sam takeover web");
        ring.node(first).shell("carousel:sam takeover web");
        awaitNewOwner(second);
    }

    @Test
    @Soak.Singletons
    void waitsForANodeWithRejectedSettingsAndMovesInAMixedRing() throws Exception {
        startNodes(1, 3, "");
        configure(3, SECTIONS.replace("singleton: yes", "").replace("sh program", "flock starts sleep 600"));
        ring.node(2).shell("carousel:reload");
        awaitOutput(3, "carousel:sam", "running");
        configure(2, SECTIONS);
        configure(3, SECTIONS.replace("nobody", "no-such-user"));
        ring.node(2).shell("carousel:reload");
        awaitOutput(2, "carousel:sam", "(id 3) runs it without");

        configure(3, SECTIONS);
        ring.node(2).shell("carousel:reload");
        assertEquals(2, awaitNewOwner(3));
        ring.cluster().run("partition", "2", "1,3");
        assertEquals(3, awaitNewOwner(2));
    }
}
