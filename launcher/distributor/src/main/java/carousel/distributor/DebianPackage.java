package carousel.distributor;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/**
 * Packages a distribution for Debian. The package is installed alongside Debian's {@code corosync} package and uses its
 * configuration, tools and man pages unchanged. A systemd drop-in makes the corosync service run a Carousel node.
 * Settings, deployed bundles and state are kept in separate directories.
 */
final class DebianPackage {
    private static final String HOME = "usr/share/carousel";
    private static final String DOCUMENTS = "usr/share/doc/carousel";
    private static final String MANUAL = "usr/share/man/man8";
    private static final String UNITS = "usr/lib/systemd/system";
    private static final String SETTINGS = "/etc/carousel";
    private static final String DEPLOYED = "/var/lib/carousel/deploy";
    private static final String STATE = "/var/lib/corosync";

    /**
     * Without these bundles, Pacemaker and Corosync's tools cannot connect, and systemd gets no readiness notification.
     */
    private static final List<String> NEEDED = List.of("carousel.ipc", "carousel.native");

    private static final DateTimeFormatter CHANGELOG_DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.ENGLISH);

    private final Path distribution;
    private final Path packaging;
    private final DebianArchive archive = new DebianArchive();

    /**
     * @param distribution the directory of the distribution
     * @param packaging the directory with the maintainer scripts and other files specific to the package
     */
    DebianPackage(Path distribution, Path packaging) {
        this.distribution = distribution;
        this.packaging = packaging;
    }

    /**
     * Writes the package.
     *
     * @param name the distribution's name. It becomes part of the version, so that packages of different distributions
     *     replace each other
     * @param version the distribution's version
     * @param time the modification time of all files
     * @throws IllegalArgumentException if the distribution lacks a bundle that is needed to replace the daemon
     */
    void write(String name, String version, Instant time, Path target) throws IOException {
        List<Path> bundles = list(distribution.resolve("bundles"));
        for (String needed : NEEDED) {
            if (bundles.stream().noneMatch(jar -> fileName(jar).startsWith(needed + "-"))) {
                throw new IllegalArgumentException("the distribution " + name + " has no " + needed
                        + ", which is required to replace the Corosync daemon");
            }
        }
        for (String directory : List.of("bundles", "lib", "defaults", "samples")) {
            copy(distribution.resolve(directory), HOME + "/" + directory);
        }
        addScripts();
        addSettings();
        addService();
        addDocuments();
        addChangelog(debianVersion(name, version), time);
        for (Path script : list(packaging.resolve("control"))) {
            String text = Files.readString(script)
                    .replace("@NAME@", name)
                    .replace("@VERSION@", debianVersion(name, version))
                    .replace("@SIZE@", Long.toString(archive.installedKibibytes()));
            archive.control(
                    fileName(script),
                    text,
                    text.startsWith("#!") ? DebianArchive.EXECUTABLE_MODE : DebianArchive.FILE_MODE);
        }
        archive.write(target, time);
    }

    /** Returns the Debian version, in which a snapshot sorts before its release. */
    static String debianVersion(String name, String version) {
        return version.replace('-', '~') + (name.equals("standard") ? "" : "+" + name.replace('-', '.'));
    }

    private void addScripts() throws IOException {
        for (Path script : list(distribution.resolve("bin"))) {
            String file = fileName(script);
            boolean isSourced = file.endsWith(".sh"); // The other scripts source the .sh files.
            archive.file(
                    HOME + "/bin/" + file,
                    Files.readAllBytes(script),
                    isSourced ? DebianArchive.FILE_MODE : DebianArchive.EXECUTABLE_MODE);
            if (!isSourced) {
                archive.link("usr/bin/" + file, "../share/carousel/bin/" + file);
                archive.link(MANUAL + "/" + file + ".8.gz", "carousel.8.gz");
            }
        }
        archive.file(
                MANUAL + "/carousel.8.gz",
                compressed(Files.readAllBytes(packaging.resolve("carousel.8"))),
                DebianArchive.FILE_MODE);
    }

    private void addSettings() throws IOException {
        archive.file(
                SETTINGS.substring(1) + "/README",
                Files.readString(distribution.resolve("etc/README")).replace("../defaults", "/" + HOME + "/defaults"));
        archive.file(
                SETTINGS.substring(1) + "/jvm.options", Files.readString(distribution.resolve("defaults/jvm.options")));
        archive.file(DEPLOYED.substring(1) + "/README", Files.readString(distribution.resolve("deploy/README")));
        archive.file("etc/logrotate.d/carousel", Files.readString(packaging.resolve("logrotate")));
        // These links provide the default directories for a node that is started manually.
        archive.link(HOME + "/etc", SETTINGS);
        archive.link(HOME + "/deploy", DEPLOYED);
        archive.link(HOME + "/state", STATE);
    }

    /**
     * Converts the distribution's unit to a drop-in. The [Install] section is omitted, because Corosync's unit has it.
     */
    private void addService() throws IOException {
        String unit = Files.readString(distribution.resolve("systemd/corosync.service"));
        String dropIn = "# While the carousel package is installed, corosync.service runs a Carousel node.\n"
                + unit.substring(unit.indexOf("[Unit]"), unit.indexOf("[Install]"))
                        .stripTrailing()
                        .replaceFirst("(?m)^Documentation=.*", "Documentation=man:carousel(8)")
                        .replace(
                                "/opt/carousel/bin/carousel-node",
                                "/" + HOME + "/bin/carousel-node --etc " + SETTINGS + " --deploy " + DEPLOYED)
                + "\n";
        archive.file(UNITS + "/corosync.service.d/carousel.conf", dropIn);
    }

    private void addDocuments() throws IOException {
        archive.file(DOCUMENTS + "/copyright", Files.readString(packaging.resolve("copyright")));
        archive.file(DOCUMENTS + "/README", Files.readString(packaging.resolve("README")));
        copy(distribution.resolve("doc"), DOCUMENTS);
    }

    /** Adds the changelog in Debian's required format. It only refers to the project's own changelog. */
    private void addChangelog(String version, Instant time) throws IOException {
        String text = Files.readString(packaging.resolve("changelog"))
                .replace("@VERSION@", version)
                .replace("@DATE@", CHANGELOG_DATE.format(time.atOffset(ZoneOffset.UTC)));
        archive.file(
                DOCUMENTS + "/changelog.gz",
                compressed(text.getBytes(StandardCharsets.UTF_8)),
                DebianArchive.FILE_MODE);
    }

    private void copy(Path from, String to) throws IOException {
        for (Path path : list(from)) {
            String target = to + "/" + fileName(path);
            if (Files.isDirectory(path)) {
                copy(path, target);
            } else {
                archive.file(target, Files.readAllBytes(path), DebianArchive.FILE_MODE);
            }
        }
    }

    private static byte[] compressed(byte[] content) throws IOException {
        GzipParameters best = new GzipParameters();
        best.setCompressionLevel(Deflater.BEST_COMPRESSION);
        ByteArrayOutputStream result = new ByteArrayOutputStream();
        try (GzipCompressorOutputStream gzip = new GzipCompressorOutputStream(result, best)) {
            gzip.write(content);
        }
        return result.toByteArray();
    }

    private static String fileName(Path path) {
        return String.valueOf(path.getFileName());
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
