package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that members survive a shortage of file descriptors, and the deletion of their temporary files. */
@Timeout(280)
class HostTroubleTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"writes", "membership"})
    @Tag("long")
    void membersSurviveAShortageOfDescriptors(String scenario) throws Exception {
        Path output = directory.resolve("output");
        Process application = new ProcessBuilder(
                        "prlimit",
                        "--nofile=512",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx192m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPathOfJars(),
                        ShortOfDescriptors.class.getName(),
                        directory.toString(),
                        scenario)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(application.waitFor(240, TimeUnit.SECONDS), "the application has finished");
            assertEquals(0, application.exitValue(), Files.readString(output));
        } finally {
            application.destroyForcibly().waitFor();
        }
    }

    /** The JVM keeps a jar open, but needs a descriptor for each class in a directory. */
    private String classPathOfJars() {
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (new File(entry).isDirectory()) {
                String jar = directory.resolve(jars.size() + ".jar").toString();
                assertEquals(
                        0,
                        ToolProvider.findFirst("jar")
                                .orElseThrow()
                                .run(System.out, System.err, "cfM", jar, "-C", entry, "."));
                jars.add(jar);
            } else if (!entry.isEmpty()) {
                jars.add(entry);
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    @Test
    void membersChangeAfterTheirTemporaryDirectoriesWereCleaned() throws IOException {
        try (LoopbackNodes nodes = new LoopbackNodes(3)) {
            nodes.start(id -> nodes.inMemory(id, 3).sharedSecret(new byte[128]), 1, 2, 3);
            Path first = temporaryDirectory(nodes.node(1));
            Path second = temporaryDirectory(nodes.node(2));
            deleteRecursively(first);
            deleteRecursively(second);
            Files.createDirectory(second); // Some cleaners delete only files.

            nodes.node(1).removeMember(3);

            for (ClusterNode node : List.of(nodes.node(1), nodes.node(2))) {
                await(
                        "node 3 is unlisted",
                        () -> node.status().nodeNames().keySet().equals(Set.of(1, 2)));
                node.counter("orders").incrementAndGet();
            }
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(first)));
        }
    }

    private static Path temporaryDirectory(ClusterNode node) {
        return Path.of(node.context().getProperty("carousel.state"));
    }

    private static void deleteRecursively(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
