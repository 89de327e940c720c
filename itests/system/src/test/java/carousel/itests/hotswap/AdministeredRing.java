package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts rings in which {@code carousel deploy} works. */
final class AdministeredRing {
    private AdministeredRing() {}

    /** Starts some Corosync daemons and two Carousel nodes, with one link, encryption and compression. */
    static NamespaceRing start(Path directory, int daemons, String failureDetection) throws Exception {
        Optional<String> missing = NamespaceRing.missing(daemons);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path key = Files.writeString(directory.resolve("key"), "k".repeat(256));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
        String options =
                "--token 3000 --sched-rr no --links 1 --crypto aes256/sha256 --compress zlib:6 --set totem.failure_detection="
                        + failureDetection;
        return NamespaceRing.started(
                Path.of(System.getProperty("full.dir")),
                directory,
                daemons,
                2,
                (ring, id) -> {
                    Path etc = Files.createDirectories(directory.resolve("node" + id + "/etc"));
                    Files.writeString(etc.resolve("carousel.administration.cfg"), "key=" + key + "\n");
                },
                options.split(" ", -1));
    }

    static void awaitAdministration(NamespaceRing ring, int... ids) throws InterruptedException {
        String nodes = IntStream.of(ids).mapToObj(Integer::toString).collect(Collectors.joining(","));
        for (int id : ids) {
            Await.untilAsserted(
                    "both nodes take part", () -> ring.node(id).shell("on " + nodes + " 'cmapctl -g totem.token'"));
        }
    }

    static void awaitInUse(NodeProcess node, String bundle, String version) throws InterruptedException {
        Await.untilAsserted(
                bundle + " " + version + " is in use",
                () -> assertFinds(bundle + " .*" + version + " .*in use", node.shell("providers")));
    }

    static void assertFinds(String pattern, String text) {
        assertTrue(Pattern.compile(pattern).matcher(text).find(), () -> "expected " + pattern + " in: " + text);
    }
}
