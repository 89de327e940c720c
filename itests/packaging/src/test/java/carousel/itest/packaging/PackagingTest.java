package carousel.itest.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PackagingTest {
    private static final String TWO_NODES = "src/test/programs/example/TwoNodes.java";
    private static final String MAIN_CLASS = "example.TwoNodes";

    private final List<String> compileScope = jars("compile-scope");
    private final List<String> runtimeScope = jars("runtime-scope");

    @TempDir
    Path classes;

    @TempDir
    Path logs;

    PackagingTest() throws IOException {}

    @Test
    void compileScopeHasOnlyApis() {
        assertEquals(
                List.of("carousel.api", "carousel.blocks", "carousel.embedded", "osgi.core", "slf4j-api"),
                compileScope.stream().map(PackagingTest::artifact).sorted().toList());
    }

    @Test
    void programForRelease08StillCompiles() {
        String program = "src/test/programs/released/Release08Program.java";
        List<String> released = compileScope.stream()
                .map(jar -> artifact(jar).startsWith("carousel.")
                        ? "../../cnf/released/carousel/%1$s/0.8.0/%1$s-0.8.0.jar".formatted(artifact(jar))
                        : jar)
                .toList();
        compile("--class-path", path(released), program);
        compile("--class-path", path(compileScope), program);
    }

    @Test
    void moduleRequiresOnlyCarouselEmbedded() throws Exception {
        compile("--module-path", path(compileScope), "src/test/programs/module-info.java", TWO_NODES);
        String output =
                run(0, "--module-path", withClasses(runtimeScope), "--module", "example/" + MAIN_CLASS, "UDP", "TLS");
        assertContains(output, "runs on epoll", "hello over UDP", "hello over TLS");
    }

    @Test
    @Tag("long")
    void nodesRunWithoutEpollJars() throws Exception {
        compile("--class-path", path(compileScope), TWO_NODES);
        List<String> jars = runtimeScope.stream()
                .filter(jar -> !artifact(jar).contains("epoll"))
                .toList();
        String output = run(0, "--class-path", withClasses(jars), MAIN_CLASS, "UDP", "TLS");
        assertContains(output, "runs on NIO", "hello over UDP", "hello over TLS");
    }

    /** Netty cannot extract its library, as in a container with a read-only file system. */
    @Test
    @Tag("long")
    void nodesRunWhenNativeLibraryCannotBeLoaded() throws Exception {
        compile("--class-path", path(compileScope), TWO_NODES);
        String output =
                run(0, "-Dio.netty.native.workdir=/proc", "--class-path", withClasses(runtimeScope), MAIN_CLASS, "UDP");
        assertContains(output, "runs on NIO", "hello over UDP");
    }

    @Test
    void oldNettyIsReportedWithRemedy() throws Exception {
        compile("--class-path", path(compileScope), TWO_NODES);
        List<String> jars = runtimeScope.stream()
                .map(jar -> artifact(jar).equals("netty-transport") ? "target/old-netty/netty-transport.jar" : jar)
                .toList();
        assertContains(
                run(1, "--class-path", withClasses(jars), MAIN_CLASS, "UDP"),
                "IncompatibleNettyException: Carousel needs Netty 4.2, but the application has netty-transport 4.1.",
                "netty.version");
    }

    private static List<String> jars(String file) throws IOException {
        return List.of(Files.readString(Path.of("target", file)).strip().split(File.pathSeparator, -1));
    }

    private static String artifact(String jar) {
        return new File(jar).getName().replaceFirst("-\\d.*", "");
    }

    private static String path(List<String> jars) {
        return String.join(File.pathSeparator, jars);
    }

    private String withClasses(List<String> jars) {
        return classes + File.pathSeparator + path(jars);
    }

    private void compile(String... arguments) {
        List<String> all = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        all.addAll(List.of(arguments));
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages);
        int status = ToolProvider.findFirst("javac").orElseThrow().run(out, out, all.toArray(String[]::new));
        assertEquals(0, status, messages::toString);
    }

    /** Runs a JVM and returns its output. */
    private String run(int expectedStatus, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dorg.slf4j.simpleLogger.log.carousel.MAIN=debug",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
        command.addAll(List.of(arguments));
        Path log = logs.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean hasExited = process.waitFor(5, TimeUnit.MINUTES);
            String output = Files.readString(log);
            assertTrue(hasExited, output);
            assertEquals(expectedStatus, process.exitValue(), output);
            // The event loop and the framework log a missing class and continue.
            assertFalse(output.contains("\tat ") && expectedStatus == 0, output);
            return output;
        } finally {
            process.destroyForcibly();
        }
    }

    private static void assertContains(String output, String... parts) {
        for (String part : parts) {
            assertTrue(output.contains(part), () -> "Expected \"" + part + "\" in:\n" + output);
        }
    }
}
