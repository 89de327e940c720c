package carousel.itests.hotswap;

import static carousel.itests.hotswap.AdministeredRing.assertFinds;
import static carousel.itests.hotswap.AdministeredRing.awaitInUse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BundleVariant;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.Traffic;
import carousel.itests.platform.Way;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts all nodes after SIGKILL, with a transport, a crypto provider and a compression provider that require their
 * settings. Node 1 has them in {@code deploy}, and node 2 has them from {@code carousel deploy}. Each start takes the
 * settings from another source. The shell's {@code bundle:install} does not outlast a restart.
 */
class ColdStartIT {
    private static final Map<Integer, Way> WAYS = Map.of(1, Way.DIRECTORY, 2, Way.CLUSTER);
    private static final String VERSION = "1.0.0";

    /** The nodes lack these bundles, so that no other provider can stand in. */
    private static final String OMITTED = "carousel\\.(crypto\\.|compression\\.zlib).*";

    /** The shipped bundle from which each kind of provider is made. */
    private static final Map<String, String> KINDS = Map.of(
            "transport", "carousel.transport.udp",
            "crypto", "carousel.crypto.bouncycastle",
            "compression", "carousel.compression.zlib");

    @TempDir
    Path directory;

    private NamespaceRing ring;

    @AfterEach
    void stop() throws Exception {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void providersThatRequireSettingsStartAfterAllNodesWereKilled() throws Exception {
        startWithoutTheProviders();
        for (int id : WAYS.keySet()) {
            for (String kind : KINDS.keySet()) {
                String bundle = bundle(id, kind);
                assertEquals(
                        Optional.empty(), WAYS.get(id).install(ring.node(id).state(), bundle, write(kind, bundle)));
            }
        }
        killAll();
        for (String source : List.of("etc", "deploy")) {
            List<Path> files = writeSettings(source);
            startAndCheck(source);
            if (source.equals("deploy")) {
                shareSettings(); // The local files override them until they are deleted.
            }
            killAll();
            for (Path file : files) {
                Files.delete(file);
            }
        }
        startAndCheck("shared");
    }

    /** Returns the symbolic name of a node's provider, which is also the name of its settings. */
    private static String bundle(int id, String kind) {
        return "example." + WAYS.get(id).name().toLowerCase(Locale.ROOT) + "." + kind;
    }

    private void startWithoutTheProviders() throws Exception {
        Optional<String> missing = NamespaceRing.missing(0);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path key = Files.writeString(directory.resolve("key"), "k".repeat(256));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
        ring = NamespaceRing.started(
                leanDistribution(),
                directory,
                0,
                2,
                (_, id) -> Files.writeString(
                        Files.createDirectories(directory.resolve("node" + id + "/etc"))
                                .resolve("carousel.administration.cfg"),
                        "key=" + key + "\ngroups=node" + id + "\n"),
                "--token 3000 --sched-rr no --links 1 --crypto none".split(" ", -1));
        ring.awaitRing(1, 2);
        AdministeredRing.awaitAdministration(ring, 1, 2);
    }

    private Path leanDistribution() throws IOException {
        Path full = Path.of(System.getProperty("full.dir"));
        Path lean = Files.createDirectory(directory.resolve("lean"));
        for (String part : List.of("bin", "bundles", "defaults", "deploy", "etc", "lib")) {
            try (Stream<Path> files = Files.walk(full.resolve(part))) {
                for (Path file : files.toList()) {
                    if (!file.getFileName().toString().matches(OMITTED)) {
                        Files.copy(file, lean.resolve(full.relativize(file)));
                    }
                }
            }
        }
        Path list = lean.resolve("bundles/LIST");
        Files.write(
                list,
                Files.readAllLines(list).stream()
                        .filter(line -> !line.matches(OMITTED))
                        .toList());
        return lean;
    }

    /** Copies a shipped provider, and makes its component require settings. */
    private Path write(String kind, String bundle) throws IOException {
        Path file = BundleVariant.of(
                NamespaceRing.jar(KINDS.get(kind)), bundle, VERSION, directory.resolve(bundle + ".jar"));
        try (FileSystem jar = FileSystems.newFileSystem(file)) {
            Path manifestFile = jar.getPath(JarFile.MANIFEST_NAME);
            Manifest manifest = new Manifest(new ByteArrayInputStream(Files.readAllBytes(manifestFile)));
            Path descriptor = jar.getPath(manifest.getMainAttributes().getValue("Service-Component"));
            String text = Files.readString(descriptor)
                    .replaceFirst(
                            " name=\"[^\"]*\" configuration-policy=\"ignore\"",
                            " name=\"" + bundle + "\" configuration-policy=\"require\"");
            assertFinds("\"require\"", text);
            if (kind.equals("transport")) {
                text = withConfiguredName(jar, text);
                manifest.getMainAttributes().remove(new Attributes.Name("Provide-Capability"));
                try (OutputStream out = Files.newOutputStream(manifestFile)) {
                    manifest.write(out);
                }
            }
            Files.writeString(descriptor, text);
        }
        return file;
    }

    private static String withConfiguredName(FileSystem jar, String descriptor) throws IOException {
        Path code = jar.getPath(ConfiguredTransport.class.getName().replace('.', '/') + ".class");
        Files.createDirectories(code.getParent());
        try (InputStream content = ConfiguredTransport.class.getResourceAsStream("/" + code)) {
            Files.copy(content, code);
        }
        return descriptor
                .replaceAll(" deactivate=\"\\w*\"|<reference [^>]*>", "")
                .replaceFirst(
                        "<implementation class=(\"[^\"]*\")",
                        "<property name=\"delegate\" value=$1/><implementation class=\""
                                + ConfiguredTransport.class.getName() + "\"");
    }

    private List<Path> writeSettings(String source) throws IOException {
        List<Path> files = new ArrayList<>();
        for (int id : WAYS.keySet()) {
            for (String kind : KINDS.keySet()) {
                Path file = ring.node(id).home().resolve(source).resolve(bundle(id, kind) + ".cfg");
                files.add(Files.writeString(file, "source=" + source + "\n"));
            }
        }
        return files;
    }

    private void shareSettings() throws Exception {
        AdministeredRing.awaitAdministration(ring, 1, 2);
        for (int id : WAYS.keySet()) {
            for (String kind : KINDS.keySet()) {
                try (ShellConnection shell = new ShellConnection(ring.node(id).state())) {
                    ShellConnection.Result result =
                            shell.execute("config --group node" + id + " set " + bundle(id, kind) + " source=shared");
                    assertFinds("(?s)takes precedence.* is changed", result.errors() + result.output());
                }
            }
        }
    }

    private void killAll() throws Exception {
        ring.kill(1);
        ring.kill(2);
    }

    /** The link's transport has the name of the source, so a node with other settings cannot start. */
    private void startAndCheck(String source) throws Exception {
        for (int id : WAYS.keySet()) {
            Path file = ring.configuration(id);
            String others = Files.readString(file)
                    .replaceAll("(?m)^\\s*(crypto_\\w+|keyfile|knet_compression_model):.*", "")
                    .replaceFirst("interface \\{ *\nlinknumber: 0\nknet_transport: .*\n}\n", "");
            Files.writeString(
                    file, others.replaceFirst("totem \\{\n", """
                    totem {
                    crypto_model: nss
                    crypto_cipher: aes256
                    crypto_hash: sha256
                    keyfile: %s
                    knet_compression_model: zlib
                    interface {
                    linknumber: 0
                    knet_transport: %s
                    }
                    """.formatted(directory.resolve("key"), source)));
        }
        ring.start(List.of(1, 2));
        ring.awaitRing(1, 2);
        for (int id : WAYS.keySet()) {
            NodeProcess node = ring.node(id);
            for (String kind : KINDS.keySet()) {
                awaitInUse(node, bundle(id, kind), VERSION);
                assertFinds("source<String> = " + source, node.shell("scr:info " + bundle(id, kind)));
            }
        }
        exchangeMessages(source);
    }

    private void exchangeMessages(String group) throws Exception {
        List<GroupPeer> peers = new ArrayList<>();
        for (int id : WAYS.keySet()) {
            Await.until("node " + id + " joins the group", () -> peers.add(ring.join(id, group, group + id)));
        }
        for (GroupPeer peer : peers) {
            peer.awaitMembers(2);
            peer.send(10, 1, Traffic.SIZES);
        }
        for (GroupPeer peer : peers) {
            peer.awaitCount(20);
            peer.close();
        }
    }
}
