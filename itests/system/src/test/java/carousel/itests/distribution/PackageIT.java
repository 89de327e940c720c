package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BootedHosts;
import carousel.itests.fixture.ProbeBundle;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs, upgrades and removes the Debian package with apt, as docs/operating/install.md describes, on a host with
 * systemd, Pacemaker, pcs and crmsh. The other host runs Corosync, and a quorum device breaks the tie.
 */
class PackageIT {
    private static final String ALPHA = "alpha";
    private static final String BETA = "beta";

    /**
     * The older version is the current distribution with renamed jars. The real earlier release cannot be used: it
     * exists only as {@code minimal}, which cannot serve Pacemaker, and its launcher has no option for external
     * settings.
     */
    private static final String OLDER = "0.0.1";

    private static final Path STANDARD = Path.of(System.getProperty("standard.dir"));
    private static final Path PACKAGING = Path.of(System.getProperty("packaging.dir"));
    private static final String CONFIGURATION = """
            totem {
                version: 2
                cluster_name: hosts
                transport: knet
            }
            nodelist {
                node {
                    ring0_addr: 10.77.0.1
                    name: alpha
                    nodeid: 1
                }
                node {
                    ring0_addr: 10.77.0.2
                    name: beta
                    nodeid: 2
                }
            }
            quorum {
                provider: corosync_votequorum
                device {
                    model: net
                    votes: 1
                    net {
                        host: 10.77.0.2
                        tls: off
                        algorithm: ffsplit
                    }
                }
            }
            logging {
                to_logfile: yes
                logfile: /var/log/corosync/corosync.log
                to_syslog: yes
            }
            """;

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
    void clusterSurvivesInstallUpgradeKillAndRemoval() throws Exception {
        Packages.assumeInstalled(
                "/usr/bin/systemd-nspawn",
                "/usr/bin/apt-get",
                "/usr/sbin/pcs",
                "/usr/sbin/crm",
                "/usr/sbin/pacemakerd",
                "/usr/sbin/corosync-notifyd",
                "/usr/sbin/corosync-qdevice",
                "/usr/bin/corosync-qnetd",
                "/usr/sbin/qb-blackbox");
        hosts = new BootedHosts(directory);
        installUpgradeKillAndRemove();
    }

    @Test
    @Soak.Packaging
    void clusterSurvivesTheSameOnDebian13() throws Exception {
        Packages.assumeInstalled("/usr/bin/systemd-nspawn");
        hosts = Packages.debian13(directory);
        installUpgradeKillAndRemove();
    }

    private void installUpgradeKillAndRemove() throws Exception {
        Optional<String> reason = hosts.boot();
        assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElse(""));
        for (String host : List.of(ALPHA, BETA)) {
            hosts.write(host, "etc/corosync/corosync.conf", CONFIGURATION);
        }
        hosts.write(BETA, "etc/default/corosync-qnetd", "COROSYNC_QNETD_OPTIONS=\"-s off\"\n");
        hosts.done(BETA, "systemctl", "start", "corosync-qnetd", "corosync-qdevice", "pacemaker");
        Path older = pack(Packages.withJarVersion(STANDARD, OLDER, directory.resolve("older")), OLDER);
        Path current = pack(STANDARD, versionOf(STANDARD));

        install(older);
        hosts.done(ALPHA, "systemctl", "start", "pacemaker", "corosync-qdevice", "corosync-notifyd");
        assertRuns(OLDER);
        awaitStatus("Online: [ alpha beta ]");
        // pcs rejects a change that races with the cluster's own changes while nodes join.
        Await.untilAsserted(
                "pcs changes a setting", () -> hosts.done(ALPHA, "pcs", "property", "set", "stonith-enabled=false"));
        hosts.done(ALPHA, "pcs", "resource", "create", "dummy", "ocf:pacemaker:Dummy", "--disabled");
        hosts.done(ALPHA, "pcs", "constraint", "location", "dummy", "prefers", ALPHA);
        hosts.done(ALPHA, "pcs", "resource", "enable", "dummy");
        awaitResourceOnAlpha();
        assertIsReadLikeTheDaemon();
        assertTrue(isSandboxed(), "a first installation turns the sandbox on");

        hosts.write(
                ALPHA,
                "etc/carousel/jvm.options",
                hosts.done(ALPHA, "cat", "/etc/carousel/jvm.options") + "-Dmine=kept\n");
        Path markerFile = hosts.file(ALPHA, "var/lib/carousel/told");
        ProbeBundle.drop(
                hosts.file(ALPHA, "var/lib/carousel/deploy/probe.jar"), "1.0.0", Path.of("/var/lib/carousel/told"));
        Await.until("the deployed bundle runs", () -> Files.exists(markerFile));

        install(current);
        assertRuns(versionOf(STANDARD));
        awaitResourceOnAlpha();
        assertLeftCleanlyAndResourceMoved();
        assertFalse(isSandboxed(), "an upgrade from a version before 0.3 leaves the sandbox off");
        assertTrue(commandLine().contains("-Dmine=kept"), "settings stay");
        Await.until("the deployed bundle runs again", () -> Files.exists(markerFile));

        List<String> before = processes();
        hosts.done(ALPHA, "pcs", "cluster", "kill");
        // Pacemaker's unit may restart the processes immediately.
        List<String> left = processes().stream().filter(before::contains).toList();
        assertTrue(before.size() > 1 && left.isEmpty(), () -> before + " were to be killed, left are " + left);
        hosts.done(ALPHA, "pcs", "cluster", "start");
        awaitResourceOnAlpha();

        install(older);
        assertRuns(OLDER);
        awaitResourceOnAlpha();

        Path dropIns = Files.createDirectories(hosts.file(ALPHA, "etc/systemd/system/db.service.d"));
        Path dropIn =
                Files.writeString(dropIns.resolve("zz-carousel.conf"), "[Unit]\nConditionPathExists=/nonexistent\n");
        String removal = hosts.done(ALPHA, "apt-get", "--yes", "remove", "carousel");
        assertTheDaemonRuns();
        assertTrue(Files.exists(dropIn), "the removal has freed the unit of a singleton");
        assertTrue(removal.contains("db.service stays blocked"), removal);
        assertTrue(Files.exists(hosts.file(ALPHA, "etc/carousel/jvm.options")), "settings stay until they are purged");
        // Files with secrets that the distribution "full" and its administrator leave.
        hosts.done(
                ALPHA,
                "sh",
                "-ec",
                "touch /etc/carousel/administration.key; cd /var/lib/corosync; mkdir -p administration sam/shop;"
                        + " touch administration/catalogue sam/shop/output.log incident-of-console.zip"
                        + " maglev_hash_key shell.history; mkdir -p /etc/corosync/carousel-cluster;"
                        + " touch /etc/corosync/carousel-cluster.adopted");
        String purge = hosts.done(ALPHA, "apt-get", "--yes", "purge", "carousel");
        assertTrue(Files.exists(dropIn), "the purge has freed the unit of a singleton");
        assertTrue(purge.contains("db.service stays blocked"), purge);
        assertTheDaemonRuns();
        awaitResourceOnAlpha();
        for (String path : List.of(
                "etc/carousel",
                "etc/corosync/carousel-cluster",
                "etc/corosync/carousel-cluster.adopted",
                "var/lib/carousel",
                "usr/share/carousel",
                "var/lib/corosync/cache",
                "etc/systemd/system/corosync.service.d")) {
            assertFalse(Files.exists(hosts.file(ALPHA, path)), path);
        }
        List<String> state =
                hosts.done(ALPHA, "ls", "-A", "/var/lib/corosync").lines().toList();
        assertTrue(state.contains("ringid_1"), state::toString);
        assertEquals(
                List.of(),
                state.stream()
                        .filter(name -> !name.matches("ringid_\\d+|ev_tracking|fdata.*"))
                        .toList(),
                "only the daemon's files are left");
    }

    /** Otherwise a newly added library would fall under Carousel's own copyright. */
    @Test
    void listsCopyrightOfEveryLibrary() throws Exception {
        String copyright = Files.readString(PACKAGING.resolve("copyright"));
        List<Pattern> named = Pattern.compile("/usr/share/carousel/(\\S+)")
                .matcher(copyright)
                .results()
                .map(match -> Pattern.compile(match.group(1).replace(".", "\\.").replace("*", ".*")))
                .toList();
        for (String jars : List.of("bundles", "lib")) {
            try (Stream<Path> files = Files.list(STANDARD.resolve(jars))) {
                assertEquals(
                        List.of(),
                        files.map(file -> jars + "/" + file.getFileName())
                                .filter(file -> file.endsWith(".jar") && !file.startsWith(jars + "/carousel."))
                                .filter(file -> named.stream()
                                        .noneMatch(
                                                pattern -> pattern.matcher(file).matches()))
                                .toList());
            }
        }
    }

    /** Installs a package, which replaces the running daemon or node. */
    private void install(Path archive) throws Exception {
        Files.copy(archive, hosts.file(ALPHA, "root/" + archive.getFileName()));
        ProgramRun run =
                hosts.run(ALPHA, "apt-get", "--yes", "--allow-downgrades", "install", "/root/" + archive.getFileName());
        assertEquals(0, run.status(), run::toString);
        assertFalse(run.errors().contains("carousel:"), run::toString);
        Files.delete(hosts.file(ALPHA, "root/" + archive.getFileName()));
    }

    private Path pack(Path distribution, String version) throws Exception {
        return Packages.build(distribution, "standard", version, directory.resolve("carousel-" + version + ".deb"));
    }

    private boolean isSandboxed() throws Exception {
        return hosts.done(ALPHA, "findmnt", "--task", process(), "-rno", "TARGET,OPTIONS")
                .contains("\n/usr ro,");
    }

    private static String versionOf(Path distribution) throws IOException {
        try (Stream<Path> files = Files.list(distribution.resolve("lib"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("carousel.launcher-"))
                    .map(name -> name.replaceAll("^carousel\\.launcher-|\\.jar$", ""))
                    .findAny()
                    .orElseThrow();
        }
    }

    /** Returns the service's process, found in the same way as a Corosync daemon. */
    private String process() throws Exception {
        String process = hosts.done(ALPHA, "pidof", "corosync").strip();
        assertEquals(process, hosts.done(ALPHA, "pgrep", "-x", "corosync").strip());
        return process;
    }

    /** Returns the processes of corosync, the quorum device and Pacemaker. */
    private List<String> processes() throws Exception {
        return hosts.run(ALPHA, "pgrep", "^corosync$|^corosync-qdev|^pacemaker")
                .output()
                .lines()
                .toList();
    }

    private String commandLine() throws Exception {
        return hosts.done(ALPHA, "cat", "/proc/" + process() + "/cmdline");
    }

    private void assertRuns(String version) throws Exception {
        assertEquals(
                process(),
                hosts.done(ALPHA, "systemctl", "show", "-P", "MainPID", "corosync")
                        .strip());
        String command = commandLine();
        assertTrue(command.contains("/usr/share/carousel/lib/carousel.launcher-" + version + ".jar"), command);
        assertTrue(command.contains("-XX:AOTCache=/usr/share/carousel/classes.jsa"), command);
    }

    private void assertTheDaemonRuns() throws Exception {
        assertEquals("/usr/sbin/corosync\n", hosts.done(ALPHA, "readlink", "/proc/" + process() + "/exe"));
    }

    private void awaitResourceOnAlpha() throws InterruptedException {
        awaitStatus("Online: [ alpha beta ]", "Started alpha");
    }

    private void awaitStatus(String... parts) throws InterruptedException {
        Await.untilAsserted("the cluster has " + List.of(parts), () -> {
            String status = hosts.done(BETA, "crm_mon", "-1");
            assertTrue(Stream.of(parts).allMatch(status::contains), status);
        });
    }

    private void assertIsReadLikeTheDaemon() throws Exception {
        String status = hosts.done(ALPHA, "pcs", "status");
        assertTrue(status.contains("partition with quorum") && status.contains("corosync: active/"), status);
        assertTrue(hosts.done(ALPHA, "crm", "status").contains("Online: [ alpha beta ]"));
        Await.untilAsserted("the quorum device votes", () -> {
            String quorum = hosts.done(ALPHA, "corosync-quorumtool", "-s");
            assertTrue(quorum.matches("(?s).*Total votes: +3\\n.*Flags: +Quorate Qdevice.*"), quorum);
        });
        assertEquals("active\n", hosts.done(ALPHA, "systemctl", "is-active", "corosync-notifyd"));
        assertTrue(hosts.done(ALPHA, "carousel", "status").contains("OPERATIONAL"));
        String flight = hosts.run(ALPHA, "corosync-blackbox").output();
        assertTrue(flight.contains("starting up") && flight.contains("Carousel"), "the node's own flight data");
        List<String> starts = hosts.done(ALPHA, "journalctl", "-u", "corosync", "-o", "cat")
                .lines()
                .filter(line -> line.contains("starting up") || line.contains("Service engine loaded"))
                .toList();
        assertTrue(starts.size() > 1, starts::toString);
        assertEquals(starts.stream().distinct().toList(), starts, "each line stands there once");
    }

    private void assertLeftCleanlyAndResourceMoved() throws Exception {
        String log = hosts.done(BETA, "cat", "/var/log/corosync/corosync.log");
        assertTrue(log.contains("Members left: 1"), log);
        assertFalse(log.contains("Failed to receive the leave message"), log);
        String actions = hosts.done(BETA, "journalctl", "-u", "pacemaker", "-o", "cat");
        // Pacemaker 3 writes the result in upper case.
        assertTrue(actions.matches("(?s).*Result of start operation for dummy on beta: (ok|OK).*"), actions);
    }
}
