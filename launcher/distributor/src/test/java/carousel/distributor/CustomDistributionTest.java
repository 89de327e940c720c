package carousel.distributor;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import aQute.bnd.osgi.repository.XMLResourceParser;
import aQute.bnd.osgi.resource.ResourceUtils;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.cyclonedx.model.Component;
import org.cyclonedx.parsers.JsonParser;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.resource.Resource;

/** Resolves against the real bundles of this build. The tutorial "own-transport" runs the result. */
class CustomDistributionTest {
    private static final Path SOURCES = Path.of("../distributions");
    private static final String RING = """
            -runrequires.engine: carousel.engine;filter:='(name=totem)'
            -runrequires.transport: carousel.transport;filter:='(name=udp)'
            """;

    @TempDir
    Path directory;

    private final Map<Path, Artifact> platformJars = new LinkedHashMap<>();
    private final Map<Path, Artifact> projectJars = new LinkedHashMap<>();

    @BeforeEach
    void createPlatform() throws Exception {
        for (Resource bundle : XMLResourceParser.getResources(
                Path.of("../repository/target/index.xml").toFile())) {
            URI location = ResourceUtils.getURI(bundle).orElseThrow();
            if (!location.getScheme().equals("file")) {
                continue; // This resource describes a part of a multi-release jar.
            }
            Path jar = Path.of(location);
            Matcher name = Pattern.compile("(.*?)-([0-9].*)\\.jar").matcher(FileTree.fileName(jar));
            assertTrue(name.matches(), jar.toString());
            platformJars.put(jar, new Artifact("platform", name.group(1), name.group(2), ""));
        }
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("platform.zip"), Map.of("create", true))) {
            Map<String, String> files = Map.of(
                    "packaging/base.bndrun", Files.readString(SOURCES.resolve("base.bndrun")),
                    "systemd/corosync.service", "[Service]\nType=exec\n",
                    "bin/carousel", "#!/bin/sh\n",
                    "lib/VERSION", "0.6.0\n",
                    "bundles/of.minimal-1.jar", "");
            for (Map.Entry<String, String> file : files.entrySet()) {
                Files.createDirectories(zip.getPath(file.getKey()).getParent());
                Files.writeString(zip.getPath(file.getKey()), file.getValue());
            }
        }
    }

    private void addOwnJar(String name, Map<String, String> headers) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        headers.forEach(manifest.getMainAttributes()::putValue);
        Path jar = directory.resolve(name + ".jar");
        try (OutputStream file = Files.newOutputStream(jar)) {
            new JarOutputStream(file, manifest).close();
        }
        projectJars.put(jar, new Artifact("example", name, "1.0", ""));
    }

    private void addOwnBundle(String name, String header, String value) throws IOException {
        addOwnJar(name, Map.of("Bundle-ManifestVersion", "2", "Bundle-SymbolicName", name, header, value));
    }

    private CustomDistribution assemble(byte[] bndrun) throws IOException {
        CustomDistribution distribution =
                new CustomDistribution(directory.resolve("target"), "lean", Instant.EPOCH, platformJars, projectJars);
        distribution.assemble(
                directory.resolve("platform.zip"),
                Files.write(directory.resolve("node.bndrun"), bndrun),
                projectJars.keySet(),
                "1.2-SNAPSHOT");
        return distribution;
    }

    private List<String> bundlesOf(String bndrun) throws IOException {
        Path bundles = assemble(bndrun.getBytes(UTF_8)).directory().resolve("bundles");
        List<String> listed = Files.readAllLines(bundles.resolve("LIST"));
        assertEquals(
                FileTree.list(bundles).stream()
                        .map(FileTree::fileName)
                        .filter(file -> !file.equals("LIST"))
                        .toList(),
                listed);
        return listed.stream().map(file -> file.replaceFirst("-[0-9].*", "")).toList();
    }

    private void assertRejected(byte[] bndrun, String part) {
        String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> assemble(bndrun))
                .getMessage());
        assertTrue(message.contains(part), message);
    }

    @Test
    void hasOnlyTheRequiredFeaturesAndTheUsersBundles() throws IOException {
        addOwnBundle("orders", "Import-Package", "com.google.gson");
        Path unit = directory.resolve("target/node/systemd/corosync.service");

        List<String> withNative = bundlesOf(RING + "-runrequires.os: carousel.os;filter:='(name=socket-errors)'");
        assertTrue(withNative.containsAll(List.of("carousel.native", "jna")), withNative.toString());
        assertTrue(Files.readString(unit).contains("Type=notify"));

        List<String> bundles = bundlesOf(RING);
        assertTrue(
                bundles.containsAll(List.of("orders", "gson", "carousel.totem", "carousel.shell")), bundles.toString());
        for (String absent : List.of("carousel.native", "of.minimal", "org.apache.felix.framework", "slf4j-api")) {
            assertFalse(bundles.contains(absent), absent);
        }
        assertTrue(Files.readString(unit).contains("Type=exec"));
        assertEquals("0.6.0+1.2-SNAPSHOT\n", Files.readString(directory.resolve("target/node/lib/VERSION")));
    }

    @Test
    void shipsTheSettingsOfTheProject() throws IOException {
        CustomDistribution distribution = assemble(RING.getBytes(UTF_8));
        Path etc = directory.resolve("etc");
        distribution.addSettings(etc);
        Files.writeString(Files.createDirectory(etc).resolve("orders.cfg"), "limit=1");
        distribution.addSettings(etc);
        assertEquals("limit=1", Files.readString(distribution.directory().resolve("etc/orders.cfg")));
    }

    @Test
    void readsAFileFromWindows() throws IOException {
        assertEquals(bundlesOf(RING), bundlesOf("\uFEFF" + RING.replace("\n", "  \r\n")));
        assertRejected(RING.getBytes(UTF_16), "UTF-8");
    }

    @Test
    void rejectsAMisspeltInstruction() {
        assertRejected((RING + "-runrequire.a: b").getBytes(UTF_8), "unsupported instruction \"-runrequire.a\"");
        assertRejected((RING + "runrequires.a: b").getBytes(UTF_8), "unsupported instruction \"runrequires.a\"");
    }

    @Test
    void rejectsAnEmptyFile() {
        assertRejected(new byte[0], "has no -runrequires");
    }

    @Test
    void explainsAnUnresolvedRequirement() throws IOException {
        assertRejected(
                RING.replace("udp", "quic").getBytes(UTF_8),
                "resolved: carousel.transport;name=quic is required, but no bundle offers it; available: sctp, tcp");
        addOwnBundle("orders", "Import-Package", "org.example.nowhere");
        assertRejected(RING.getBytes(UTF_8), "orders cannot be used: package org.example.nowhere is exported by no");
    }

    @Test
    void rejectsAPlainJar() throws IOException {
        addOwnJar("plain", Map.of());
        assertRejected(RING.getBytes(UTF_8), "plain.jar is not an OSGi bundle");
    }

    @Test
    void writesAReproducibleArchiveAndListsBundlesWithAnyLicence() throws Exception {
        addOwnBundle("unlicensed", "Bundle-Version", "1.0");
        addOwnBundle("proprietary", "Bundle-License", "Example Inc.");
        Path first = Files.createDirectory(directory.resolve("first")).resolve("lean-1.tar.gz");
        assemble(RING.getBytes(UTF_8)).writeArchive(first);
        CustomDistribution distribution = assemble(RING.getBytes(UTF_8));
        distribution.writeArchive(directory.resolve("lean-1.tar.gz"));
        distribution.writeSbom(directory.resolve("sbom.json"));

        assertEquals(-1, Files.mismatch(first, directory.resolve("lean-1.tar.gz")));
        Map<String, Integer> modes = new HashMap<>();
        try (TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(Files.newInputStream(first)))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                modes.put(entry.getName(), entry.getMode());
            }
        }
        assertEquals(FileTree.EXECUTABLE_MODE, modes.get("lean-1/bin/carousel"));
        assertEquals(FileTree.FILE_MODE, modes.get("lean-1/bundles/proprietary-1.0.jar"));
        Map<String, Component> components = new HashMap<>();
        new JsonParser()
                .parse(directory.resolve("sbom.json").toFile())
                .getComponents()
                .forEach(component -> components.put(component.getName(), component));
        assertNull(requireNonNull(components.get("unlicensed")).getLicenses());
        assertEquals(
                "Example Inc.",
                requireNonNull(components.get("proprietary"))
                        .getLicenses()
                        .getItems()
                        .getFirst()
                        .getLicense()
                        .getName());
    }
}
