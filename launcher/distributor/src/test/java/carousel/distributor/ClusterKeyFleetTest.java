package carousel.distributor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts that dpkg and rpm call before an upgrade, with a directory instead of the host's root. */
class ClusterKeyFleetTest {
    private static final Path PACKAGING = Path.of("../distributions");

    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.8.0+git1 | service.satellite | authkey | edge {;nodeid: 9;}                                      | true
            0.8.0      | service.satellite | authkey | edge {;nodeid: 9;};extra_secretfile: @/secret           | true
            0.8.0      | service.satellite | authkey | edge {;nodeid: 9;};# secretfile: @/secret               | true
            0.8.0      | service.satellite | authkey | edge {;nodeid: 9;};secretfile: @/copy                   | true
            0.8.0      | satellite         | authkey | secretfile: @/secret;extra_secretfile : @/authkey       | true
            0.8.0      | satellite         | authkey | # Its own file has no keys here.                        | true
            0.8.0      | satellite         | absent  | # It is not set up.                                     | false
            0.8.0      | satellite         | absent  | secretfile: @/secret                                    | false
            0.8.0      | service.satellite | authkey | edge {;nodeid: 9;};secretfile: @/secret                 | false
            0.8.0      | service.satellite | authkey | edge {;nodeid: 9;};certfile: @/pem;keyfile: @/key       | false
            0.8.0      | service.satellite | authkey | rebalance: no                                           | false
            0.9.0      | service.satellite | authkey | edge {;nodeid: 9;}                                      | false
            """)
    void blocksOnlyTheUpgradeOfAFleetWithTheClusterKey(
            String version, String bundle, String keyFile, String section, boolean isBlocked) throws Exception {
        write("home/lib/VERSION", version + "\n");
        write("home/bundles/carousel." + bundle + "-0.8.0.jar", "");
        write("authkey", "key");
        write("copy", "key");
        write("secret", "secret");
        write("units/corosync.service.d/carousel.conf", "EnvironmentFile=-" + root.resolve("default") + "\n");
        write("default", "COROSYNC_OPTIONS=\"-c " + root.resolve("own.conf") + "\"\n");
        write(
                "own.conf",
                ("totem {;\tkeyfile: @/" + keyFile + ";};satellites {;" + section + ";}")
                        .replace(";", "\r\n")
                        .replace("@", root.toString()));

        assertOutcome(isBlocked, "debian/control/preinst", "upgrade");
        assertOutcome(isBlocked, "rpm/pre", "2");
    }

    private void assertOutcome(boolean isBlocked, String name, String argument) throws Exception {
        String script = PackageLayout.script(PACKAGING.resolve(name), PACKAGING)
                .replace("/usr/share/carousel", root.resolve("home").toString())
                .replace("/usr/lib/systemd/system", root.resolve("units").toString())
                .replace("/etc/systemd", root.resolve("etc").toString())
                .replace("/run/", root + "/");
        Process shell = new ProcessBuilder("sh", "-c", "rpm() { :; }\n" + script, name, argument)
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertEquals(isBlocked ? 1 : 0, shell.waitFor(), name + ": " + output);
        assertTrue(!isBlocked || output.contains("own.conf uses the cluster key for satellites"), output);
    }

    private void write(String name, String content) throws Exception {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }
}
