package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.BootedHosts;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds packages with the program that {@code ./carousel dist} uses. */
final class Packages {
    /** The parent of the directories {@code debian} and {@code rpm}. */
    static final Path PACKAGING = Path.of(System.getProperty("packaging.dir"), "..");

    static final String TIME = "2025-01-01T00:00:00Z";
    private static final String DEBIAN_13 = "/var/cache/carousel-packages";

    private Packages() {}

    /** Builds and returns {@code target}, whose extension selects the format. */
    static Path build(Path distribution, String name, String version, Path target)
            throws IOException, InterruptedException {
        runTool(
                "PackageCommand",
                distribution.toString(),
                PACKAGING.toString(),
                name,
                version,
                TIME,
                target.toString());
        return target;
    }

    /** Runs a main class of the distributor, and asserts that it succeeds. */
    static void runTool(String name, String... arguments) throws IOException, InterruptedException {
        Path tools = Path.of(System.getProperty("distributor.dir"));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                tools.resolve("classes") + ":" + Files.readString(tools.resolve("class-path")),
                "carousel.distributor." + name));
        command.addAll(List.of(arguments));
        ProgramRun run = ProgramRun.of(tools, command);
        assertEquals(0, run.status(), run::toString);
    }

    /** Returns hosts that boot Debian 13. Skips the test if that system is not installed. */
    static BootedHosts debian13(Path work, String... environment) {
        assumeTrue(
                Files.exists(Path.of(DEBIAN_13, "made-by")),
                "skipped: Debian 13 is missing (\"itests/cts/make-root packages\" installs it)");
        // The systemd of Debian 13 does not boot with version 1 of cgroups.
        Stream<String> root = Stream.of("BOOTED_ROOT=" + DEBIAN_13, "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1");
        return new BootedHosts(work, Stream.concat(root, Stream.of(environment)).toArray(String[]::new));
    }

    static Path buildFull(String version, Path target) throws IOException, InterruptedException {
        return build(Path.of(System.getProperty("full.dir")), "full", version, target);
    }

    /** Copies a distribution to {@code target}, and renames Carousel's jars as if they had another version. */
    static Path withJarVersion(Path distribution, String version, Path target) throws IOException {
        for (String part : List.of(
                "bin", "bundles", "lib", "defaults", "samples", "templates", "etc", "deploy", "doc", "systemd")) {
            copy(distribution.resolve(part), target.resolve(part), version);
        }
        Files.copy(distribution.resolve("LICENSE"), target.resolve("LICENSE"));
        return target;
    }

    private static void copy(Path from, Path to, String version) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (Files.isDirectory(file)) {
                    copy(file, to.resolve(name), version);
                } else if (name.equals("LIST")) {
                    Files.writeString(
                            to.resolve(name),
                            Files.readAllLines(file).stream()
                                    .map(jar -> renamed(jar, version) + "\n")
                                    .collect(Collectors.joining()));
                } else {
                    Files.copy(file, to.resolve(renamed(name, version)));
                }
            }
        }
    }

    private static String renamed(String name, String version) {
        return name.replaceFirst("^(carousel\\..*)-[0-9].*\\.jar$", "$1-" + version + ".jar");
    }

    /** Skips the test unless these files exist. */
    static void assumeInstalled(String... programs) {
        for (String program : programs) {
            assumeTrue(Files.exists(Path.of(program)), "skipped: " + program + " is missing (.ci/run installs it)");
        }
    }
}
