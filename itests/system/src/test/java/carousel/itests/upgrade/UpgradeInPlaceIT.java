package carousel.itests.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProbeBundle;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks a newer distribution over an older one. The new version must run, and the user's files must stay. */
class UpgradeInPlaceIT {
    private static final Path ARCHIVE = Path.of(System.getProperty("minimal.archive"));

    @TempDir
    Path directory;

    @Test
    void newerArchiveReplacesOnlyTheDistribution() throws Exception {
        Path home = Files.createDirectory(directory.resolve("carousel"));
        NodeProcess older = NodeProcess.startUnpacked(ARCHIVE, home);
        stop(older);
        makeOlder(home);
        Path markerFile = directory.resolve("told");
        ProbeBundle.drop(home.resolve("deploy/probe.jar"), "1.0.0", markerFile);
        Files.writeString(
                home.resolve("etc/jvm.options"), Files.readString(home.resolve("etc/jvm.options")) + "-Dmine=kept\n");
        Files.writeString(
                home.resolve("etc/framework.properties"),
                Files.readString(home.resolve("etc/framework.properties")) + "own.property=kept\n");
        Files.writeString(home.resolve("state/ringid_1"), "keepthis");

        NodeProcess.unpack(ARCHIVE, home);

        assertEquals("keepthis", Files.readString(home.resolve("state/ringid_1")));
        Files.delete(home.resolve("state/ringid_1")); // This is not a ring id.
        NodeProcess newer = older.startAnother();
        try {
            Await.until("the node is ready", () -> Files.exists(newer.state().resolve("ready")));
            Await.until("the deployed bundle runs", () -> Files.exists(markerFile));
            String bundles = newer.shell("lb -s");
            assertEquals(1, count(bundles, "carousel.engine"), bundles);
            assertEquals(1, count(bundles, "carousel.totem"), bundles);
            String command = Files.readString(Path.of("/proc/" + newer.pid() + "/cmdline"));
            assertTrue(command.contains("-Dmine=kept"), command);
            assertFalse(command.contains("-0.0.1.jar"), "no program of the older one");
            assertEquals(
                    1,
                    newer.log()
                            .lines()
                            .filter(line ->
                                    line.contains("jars that are not part of this distribution and are not started: ")
                                            && line.contains(" carousel.engine-0.0.1.jar,"))
                            .count(),
                    newer::log);
            ProgramRun check = ProgramRun.of(
                    home, List.of(home.resolve("bin/carousel-check").toString(), "state/corosync.conf"));
            assertEquals(0, check.status(), check::toString);
        } finally {
            newer.close();
        }
    }

    @Test
    void settingsAndDeployedBundlesMayLiveElsewhere() throws Exception {
        Path home = Files.createDirectory(directory.resolve("carousel"));
        Path etc = Files.createDirectory(directory.resolve("etc"));
        Path deploy = Files.createDirectory(directory.resolve("deploy"));
        Path markerFile = directory.resolve("told");
        ProbeBundle.drop(deploy.resolve("probe.jar"), "1.0.0", markerFile);
        // A Windows editor saves the file like this.
        Files.writeString(
                etc.resolve("jvm.options"),
                "\ufeff# mine\r\n"
                        + Files.readString(home(home).resolve("defaults/jvm.options"))
                                .replace("\n", "\r\n") + "  # more\r\n-Dmine=kept\r\n");
        NodeProcess first = NodeProcess.startUnpacked(ARCHIVE, home);
        stop(first);
        NodeProcess node =
                first.startAnother("--etc", etc.toString(), "--deploy=" + deploy, "--process-name", "nodeofit");
        try {
            Await.until("the deployed bundle runs", () -> Files.exists(markerFile));
            String command = Files.readString(Path.of("/proc/" + node.pid() + "/cmdline"));
            assertTrue(command.startsWith("nodeofit\0"), command);
            assertTrue(command.contains("\0-Dmine=kept\0"), command);
            assertEquals("nodeofit\n", Files.readString(Path.of("/proc/" + node.pid() + "/comm")));
        } finally {
            node.close();
        }
    }

    private static Path home(Path home) throws IOException, InterruptedException {
        NodeProcess.unpack(ARCHIVE, home);
        return home;
    }

    private static void stop(NodeProcess node) throws InterruptedException {
        try {
            Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
            node.process().destroy();
            assertEquals(0, node.awaitExit(), node::log);
        } finally {
            node.close();
        }
    }

    /**
     * Converts the directory to the old layout: settings in {@code etc}, no LIST files, and jars of another version.
     */
    private static void makeOlder(Path home) throws IOException {
        for (String jars : List.of("bundles", "lib")) {
            Files.delete(home.resolve(jars).resolve("LIST"));
            for (Path jar : list(home.resolve(jars))) {
                String name = jar.getFileName().toString();
                Files.move(jar, jar.resolveSibling(name.replaceFirst("-[0-9].*?(?=(-linux-\\w+)?\\.jar$)", "-0.0.1")));
            }
        }
        for (Path settings : list(home.resolve("defaults/earlier"))) {
            if (!settings.endsWith("README")) {
                Files.move(settings, home.resolve("etc").resolve(settings.getFileName()));
            }
        }
        try (Stream<Path> all = Files.walk(home.resolve("defaults"))) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static long count(String bundles, String name) {
        return bundles.lines().filter(line -> line.contains("|" + name + " ")).count();
    }
}
