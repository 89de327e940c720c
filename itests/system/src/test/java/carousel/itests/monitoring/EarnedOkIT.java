package carousel.itests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Doctor;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProbeBundle;
import carousel.itests.fixture.ShellConnection;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes away what two servers and a witness need, and expects that the check is not OK until it is back. */
class EarnedOkIT {
    private static final String SECTIONS = """
            sam {
                application {
                    name: db
                    command: %s
                    user: nobody
                    singleton: yes
                }
            }
            maglev {
                floating.db.addr: 10.77.0.200
                floating.db.application: db
            }
            """;

    private static final String FURTHER_SECTIONS = """
            nozzle {
                name: noz0
                ipaddr: 10.9.0.0
                ipprefix: 24
            }
            resources {
                system {
                    memory_used {
                        max: 100
                    }
                }
            }
            """;

    /** The kernel's lock shows even the shortest overlap. */
    @TempDir
    Path directory;

    private NamespaceRing ring;
    private NodeProcess copy;

    private void start(String sections, String... options) throws Exception {
        Optional<String> missing = NamespaceRing.missing(0);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertTrue(Files.createFile(directory.resolve("starts")).toFile().setWritable(true, false));
        ring = NamespaceRing.started(
                Path.of(System.getProperty("full.dir")),
                directory,
                0,
                3,
                (nodes, id) -> {
                    Path file = nodes.configuration(id);
                    Files.writeString(file.resolveSibling("program"), """
            #!/bin/sh
            exec 9>> %s
            flock -n 9 && echo alone >&9 || echo overlap >&9
            exec sleep 600
            """.formatted(directory.resolve("starts")));
                    assertTrue(file.resolveSibling("program").toFile().setExecutable(true, false));
                    Files.writeString(
                            file,
                            Files.readString(file)
                                            .replace("name: node3", "name: node3\nwitness: yes")
                                            .replaceFirst("(?s)node \\{\\s+name: node4.*?\\}", "")
                                    + sections.formatted("/etc/corosync/program"));
                },
                options);
        awaitCheck(3, 0, "OK");
    }

    @AfterEach
    void stop() throws Exception {
        if (copy != null) {
            copy.close();
        }
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    @Essential
    @Tag("long")
    void ownerMayStopOnlyWhileItsSpareIsUsable() throws Exception {
        start(SECTIONS);
        int owner = cluster(1, "ok-to-stop").status() == 0 ? 2 : 1;
        await(owner, "ok-to-stop", 2, "the result is unknown.*carousel cluster move db node" + (3 - owner));
        assertEquals(0, cluster(owner, "ok-to-stop --prove").status());
        ring.node(1).shell("cluster move db node1");
        File program = ring.configuration(2).resolveSibling("program").toFile();
        assertTrue(program.setExecutable(false, false));
        awaitCheck(3, 1, "node2.*Singleton db could not start there.*not executable");
        await(3, "ok-to-stop node1", 2, "node1 must not stop. The cluster would lose singleton db");
        await(2, "ok-to-stop", 0, "node2 may stop");
        Files.setPosixFilePermissions(program.toPath(), PosixFilePermissions.fromString("rwx------"));
        awaitCheck(3, 1, "The user nobody may not execute");
        Files.setPosixFilePermissions(program.toPath(), PosixFilePermissions.fromString("rwxr-xr-x"));
        String script = Files.readString(program.toPath());
        Files.writeString(program.toPath(), script.replace("/bin/sh", "/bin/absent"));
        awaitCheck(3, 1, "There is no interpreter /bin/absent");
        Files.writeString(program.toPath(), script);
        awaitCheck(3, 0, "OK");
        for (String mode : List.of("standby node2", "freeze db")) {
            ring.node(1).shell("cluster " + mode);
            awaitCheck(3, 1, "node1 .* must not stop.*(standby|frozen)");
            assertEquals(1, cluster(1, "standby node1").status(), "the last server needs --force");
            ring.node(1).shell("cluster un" + mode);
        }
        await(1, "ok-to-stop", 0, "Another node would take over singleton db");
        int before = starts().size();
        assertEquals(0, ring.node(1).stop());
        Await.until("the spare runs the singleton", () -> starts().size() > before);
        await(3, "ok-to-stop", 2, "Quorum would be lost");
        await(3, "ok-to-stop node1", 0, "already stopped");
    }

    @Test
    void checkIsNeverOkWhileANeededBundleIsStopped() throws Exception {
        start(SECTIONS + FURTHER_SECTIONS);
        Path marker = directory.resolve("marker");
        ProbeBundle.drop(ring.node(2).deploy().resolve("probe.jar"), "1.0.0", marker);
        Await.until("the bundle is deployed", () -> Files.exists(marker));
        List<String> bundles = new ArrayList<>();
        for (String service : List.of("cfg", "cmap", "cpg", "quorum", "sam", "maglev", "mon", "nozzle", "notify")) {
            bundles.add("carousel.service." + service);
        }
        bundles.addAll(List.of("carousel.ipc", "carousel.administration", ProbeBundle.NAME, "carousel.deployment"));
        for (String bundle : bundles) {
            ring.node(2).shell("bundle:stop " + bundle);
            assertNotEquals(0, cluster(2, "status --check").status(), bundle);
            assertTrue(Doctor.text(ring.node(2)).contains(bundle), bundle);
            assertNotEquals(0, cluster(3, "status --check").status(), bundle);
            ring.node(2).shell("bundle:start " + bundle);
            awaitCheck(3, 0, "OK");
        }
    }

    @Test
    void haltedRingAndLostAddressAreCritical() throws Exception {
        start(
                SECTIONS,
                "--links",
                "1",
                "--token",
                "3000",
                "--set",
                "totem.consensus=120000",
                "--set",
                "totem.failure_detection=corosync");
        ring.cluster().run("exec", "2", "ip", "address", "flush", "dev", "l0");
        awaitCheck(1, 2, "The ring has made no progress for \\d+ s. It waits for node2");
        await(1, "ok-to-stop", 2, "cannot be predicted");
        awaitCheck(2, 2, "^CAROUSEL CRITICAL - node2 .id 2.: The machine no longer has the node's address 10.77.0.2");
        ring.cluster().run("exec", "2", "ip", "address", "add", "10.77.0.2/24", "dev", "l0");
        awaitCheck(1, 0, "OK");
    }

    @Test
    void copyOfTheOwnerIsNamedAndCausesNoSecondInstance() throws Exception {
        start(
                SECTIONS.substring(0, SECTIONS.indexOf("maglev")),
                "--links",
                "1",
                "--token",
                "5000",
                "--slots",
                "1,2,3,4");
        ring.node(1).shell("cluster move db node1");
        Path state = Files.createDirectories(directory.resolve("copy/state"));
        Files.copy(ring.node(1).state().resolve("ringid_1"), state.resolve("ringid_1"));
        for (String name : List.of("corosync.conf", "program")) {
            Files.copy(
                    ring.configuration(1).resolveSibling(name),
                    ring.configuration(4).resolveSibling(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        ring.cluster().run("exec", "4", "sh", "-ec", "ip address flush dev l0; ip address add 10.77.0.1/24 dev l0");
        copy = new NodeProcess(
                Path.of(System.getProperty("full.dir")),
                directory.resolve("copy"),
                ring.cluster().inside(4),
                "-c",
                "/etc/corosync/corosync.conf",
                "--node",
                "node1");
        awaitCheck(2, 2, "^CAROUSEL CRITICAL - [^|]*Two machines claim to be node1");
        copy.kill();
        ring.cluster().run("exec", "4", "ip", "link", "set", "l0", "down");
        Await.until(
                "the cluster has recovered",
                Duration.ofMinutes(3),
                () -> cluster(1, "status --check").status() == 0);
        assertFalse(starts().contains("overlap"), starts().toString());
    }

    private List<String> starts() throws IOException {
        return Files.readAllLines(directory.resolve("starts"));
    }

    private ShellConnection.Result cluster(int id, String arguments) throws IOException {
        try (ShellConnection shell = new ShellConnection(ring.node(id).state())) {
            return shell.execute("cluster " + arguments);
        }
    }

    private void awaitCheck(int id, int status, String pattern) throws InterruptedException {
        await(id, "status --check", status, pattern);
    }

    private void await(int id, String arguments, int status, String pattern) throws InterruptedException {
        Await.untilAsserted("node " + id + " says " + pattern, () -> {
            ShellConnection.Result result = cluster(id, arguments);
            assertTrue(
                    result.status() == status
                            && Pattern.compile(pattern).matcher(result.output()).find(),
                    result::toString);
        });
    }
}
