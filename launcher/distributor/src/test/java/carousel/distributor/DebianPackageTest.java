package carousel.distributor;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DebianPackageTest {
    private static final Path PACKAGING = Path.of("../distributions/debian");
    private static final Path COMMON = Path.of("../distributions/common");
    private static final Instant TIME = Instant.parse("2025-01-01T00:00:00Z");

    @TempDir
    Path directory;

    private Path distribution;

    @BeforeEach
    void distribution() throws IOException {
        distribution = directory.resolve("node");
        for (String jar : new String[] {
            "bundles/carousel.ipc-1.0.jar", "bundles/carousel.native-1.0.jar", "lib/a.jar", "samples/s.jar"
        }) {
            write(jar, jar);
        }
        write("templates/workspace/bnd.bnd.in", "\n");
        write("bin/carousel-node", "#!/bin/sh\n");
        write("bin/find-java.sh", "\n");
        write("defaults/jvm.options", "-Xmx1m\n");
        write("etc/README", "see ../defaults/jvm.options\n");
        write("deploy/README", "\n");
        write("doc/CHANGELOG.md", "\n");
        write("doc/operating/service.md", "\n");
        for (String unit :
                new String[] {"systemd/corosync.service", "systemd/corosync.service.d/carousel-sandbox.conf"}) {
            write(unit, Files.readString(COMMON.resolve(unit)));
        }
    }

    private void write(String name, String text) throws IOException {
        Path file = distribution.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
    }

    private Path pack(String name) throws IOException {
        Path target = directory.resolve(name + ".deb");
        new DebianPackage(distribution, PACKAGING).write(name, "1.2.0-SNAPSHOT", TIME, target);
        return target;
    }

    /** The names in the package's parts, with mode and content or target. */
    private static Map<String, String> read(Path file) throws IOException {
        Map<String, String> content = new TreeMap<>();
        try (InputStream in = Files.newInputStream(file);
                ArArchiveInputStream parts = new ArArchiveInputStream(in)) {
            for (ArArchiveEntry part = parts.getNextEntry(); part != null; part = parts.getNextEntry()) {
                byte[] bytes = parts.readAllBytes();
                if (part.getName().endsWith(".tar.gz")) {
                    readTar(part.getName().replace(".tar.gz", ""), bytes, content);
                } else {
                    content.put(part.getName(), new String(bytes, StandardCharsets.UTF_8));
                }
            }
        }
        return content;
    }

    private static void readTar(String part, byte[] bytes, Map<String, String> content) throws IOException {
        try (TarArchiveInputStream tar =
                new TarArchiveInputStream(new GZIPInputStream(new ByteArrayInputStream(bytes)))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                InputStream file =
                        entry.getName().endsWith(".gz") && !entry.isSymbolicLink() ? new GZIPInputStream(tar) : tar;
                String text = entry.isSymbolicLink()
                        ? "-> " + entry.getLinkName()
                        : new String(file.readAllBytes(), StandardCharsets.UTF_8);
                content.put(part + entry.getName().substring(1), Integer.toOctalString(entry.getMode()) + " " + text);
            }
        }
    }

    @Test
    void separatesSettingsAndStateFromBinaries() throws Exception {
        Map<String, String> content = read(pack("standard"));
        assertEquals("2.0\n", content.get("debian-binary"));
        assertEquals("755 #!/bin/sh\n", content.get("data/usr/share/carousel/bin/carousel-node"));
        assertEquals("644 \n", content.get("data/usr/share/carousel/bin/find-java.sh"));
        assertEquals("777 -> ../share/carousel/bin/carousel-node", content.get("data/usr/bin/carousel-node"));
        assertEquals("777 -> /etc/carousel", content.get("data/usr/share/carousel/etc"));
        assertEquals("644 -Xmx1m\n", content.get("data/etc/carousel/jvm.options"));
        assertEquals("644 see /usr/share/carousel/defaults/jvm.options\n", content.get("data/etc/carousel/README"));
        assertEquals(
                "644 /etc/carousel/README\n/etc/carousel/jvm.options\n/etc/logrotate.d/carousel\n/etc/needrestart/conf.d/carousel.conf\n",
                content.get("control/conffiles"));
        String sums = content.getOrDefault("control/md5sums", "");
        assertTrue(sums.contains("  usr/share/carousel/lib/a.jar\n"), sums);
        String control = content.getOrDefault("control/control", "");
        assertTrue(control.contains("\nVersion: 1.2.0~SNAPSHOT\n"), control);
        assertTrue(content.getOrDefault("control/postinst", "").startsWith("755 #!/bin/sh\n"));
    }

    @Test
    void scriptsThatRunWithoutThePackageContainTheirFunctions() throws Exception {
        Map<String, String> content = read(pack("standard"));
        for (String name : new String[] {"control/preinst", "control/postrm"}) {
            String script = content.getOrDefault(name, "");
            assertTrue(script.contains("\nkeep_previous_engine() {\n") && !script.contains("#include"), script);
        }
        assertTrue(content.getOrDefault("data/usr/share/carousel/package-scripts/service", "")
                .startsWith("755 #!/bin/sh\n"));
    }

    @Test
    void removalKeepsAndNamesTheDropInsOfSingletons() throws Exception {
        Path units = directory.resolve("units");
        Path dropIn =
                Files.createDirectories(units.resolve("srv-a\\x2db.mount.d")).resolve("zz-carousel.conf");
        assertEquals("", printBlockedUnits(units));
        Files.createFile(dropIn);

        String output = printBlockedUnits(units);

        assertTrue(output.startsWith("carousel: srv-a\\x2db.mount stays blocked"), output);
        assertTrue(output.endsWith("rm '" + dropIn + "' && systemctl daemon-reload\n"), output);
        assertTrue(Files.exists(dropIn));
        String postrm = read(pack("standard")).getOrDefault("control/postrm", "");
        assertTrue(postrm.contains("\nprint_blocked_units() {\n"), postrm);
    }

    private static String printBlockedUnits(Path units) throws Exception {
        Path script = PACKAGING.resolveSibling("package-scripts/blocked-units.sh");
        Process shell = new ProcessBuilder(
                        "sh", "-ec", ". \"$0\"; print_blocked_units \"$1\"", script.toString(), units.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, shell.waitFor(), output);
        return output;
    }

    @Test
    void writesChangelogInDebianFormat() throws Exception {
        String changelog = read(pack("standard")).getOrDefault("data/usr/share/doc/carousel/changelog.gz", "");
        assertTrue(changelog.startsWith("644 carousel (1.2.0~SNAPSHOT) stable; "), changelog);
        assertTrue(changelog.endsWith("  Wed, 01 Jan 2025 00:00:00 +0000\n"), changelog);
    }

    @Test
    void overridesCorosyncUnitWithDropIn() throws Exception {
        String unit =
                read(pack("standard")).getOrDefault("data/usr/lib/systemd/system/corosync.service.d/carousel.conf", "");
        assertTrue(
                unit.contains("\nExecStart=\nExecStart=/usr/share/carousel/bin/carousel-node --etc /etc/carousel"
                        + " --deploy /var/lib/carousel/deploy -f "),
                unit);
        assertTrue(!unit.contains("/opt/") && !unit.contains("[Install]"), unit);
    }

    @Test
    void outputIsReproducible() throws Exception {
        byte[] first = Files.readAllBytes(pack("standard"));
        assertArrayEquals(first, Files.readAllBytes(pack("standard")));
    }

    @Test
    void customPackageSortsAfterStockOnesAndHasItsSettings() throws Exception {
        write("etc/orders.cfg", "limit=1\n");
        Map<String, String> custom = read(pack("lean"));
        assertTrue(custom.getOrDefault("control/control", "").contains("Version: 1:1.2.0~SNAPSHOT+lean\n"));
        assertTrue(custom.getOrDefault("control/conffiles", "").contains("/etc/carousel/orders.cfg\n"));
        assertFalse(read(pack("full")).containsKey("data/etc/carousel/orders.cfg"));
        assertTrue(PackageLayout.isCustom("full", "0.7.0+1.0.0"));
        assertFalse(PackageLayout.isCustom("full", "0.7.0+git20270102.101426.2578.eaa44b81"));
    }

    @ParameterizedTest
    @CsvSource({
        "0.8.0+git1.a+full, 0.9.0+full, 0",
        "0.7.0+git1.a+satellite, 0.8.0+full, 1",
        "0.7.0+satellite, 1:0.8.0+1.0.0+edge, 0"
    })
    void stockPackageDoesNotUpgradeASatellite(String installed, String next, int status) throws Exception {
        String script = PackageLayout.script(PACKAGING.resolve("control/preinst"), PACKAGING.resolveSibling(""));
        String guard = script.substring(0, script.indexOf('\n', script.lastIndexOf("keep_satellite")));
        assertEquals(
                status,
                new ProcessBuilder("sh", "-c", guard, "preinst", "upgrade", installed, next)
                        .start()
                        .waitFor());
    }

    @Test
    void satelliteHasItsOwnPackage() throws Exception {
        Map<String, String> satellite = read(pack("satellite"));
        String control = satellite.getOrDefault("control/control", "");
        assertTrue(control.startsWith("644 Package: carousel-satellite\nVersion: 1.2.0~SNAPSHOT\n"), control);
        assertTrue(control.contains("\nConflicts: carousel\nReplaces: carousel\n"), control);
        assertTrue(control.contains("\nRecommends: iproute2\nDescription: satellite"), control);
        assertTrue(
                read(pack("full")).getOrDefault("control/control", "").contains("\nRecommends: iproute2, nftables\n"));
        assertTrue(satellite.containsKey("data/usr/lib/systemd/system/corosync.service.d/carousel.conf"));
        assertTrue(
                read(pack("full")).getOrDefault("control/control", "").contains("\nConflicts: carousel-satellite\n"));
        assertEquals(PackageName.MEMBER, PackageName.of("satellite", "0.8.0+1.0.0"));
    }

    @Test
    void versionIncludesDistributionName() {
        assertEquals("1.2.0", PackageLayout.version("standard", "1.2.0"));
        assertEquals("1.2.0~SNAPSHOT+full", PackageLayout.version("full", "1.2.0-SNAPSHOT"));
    }

    @Test
    void rejectsDistributionWithoutIpc() throws Exception {
        Files.delete(distribution.resolve("bundles/carousel.ipc-1.0.jar"));
        IllegalArgumentException rejection = assertThrows(IllegalArgumentException.class, () -> pack("minimal"));
        assertEquals(
                "the distribution minimal has no carousel.ipc, which is required to replace the Corosync daemon",
                rejection.getMessage());
    }
}
