package carousel.distributor;

import static carousel.distributor.FileTree.fileName;
import static carousel.distributor.FileTree.list;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Arranges the files that the Debian package and the RPM have in common. A package is installed alongside the system's
 * {@code corosync} package and uses its configuration, tools and man pages unchanged. A systemd drop-in makes the
 * corosync service run a Carousel node. Settings, deployed bundles and state are kept in separate directories.
 */
final class PackageLayout {
    private static final String HOME = "usr/share/carousel";
    static final String DOCUMENTS = "usr/share/doc/carousel";
    static final String MANUAL = "usr/share/man/man8";
    private static final String UNITS = "usr/lib/systemd/system";
    private static final String SANDBOX = "corosync.service.d/carousel-sandbox.conf";
    private static final String PACKAGE_SCRIPTS = "package-scripts";
    private static final String INCLUDE = "#include ";
    private static final String SETTINGS = "/etc/carousel";
    private static final String DEPLOYED = "/var/lib/carousel/deploy";
    private static final String STATE = "/var/lib/corosync";

    /**
     * Without these bundles, Pacemaker and Corosync's tools cannot connect, and systemd gets no readiness notification.
     */
    private static final List<String> NEEDED = List.of("carousel.ipc", "carousel.native");

    private static final List<String> STOCK = List.of("minimal", "standard", "full", "satellite");

    /**
     * Sorts a custom package after every stock one, so that neither apt nor dnf takes that for an upgrade. With another
     * package name, the change would run the removal scripts, and a later purge would delete the settings.
     */
    static final int CUSTOM_EPOCH = 1;

    private final Path distribution;
    private final FileTree files = new FileTree();

    private PackageLayout(Path distribution) {
        this.distribution = distribution;
    }

    /**
     * Returns the files of a distribution in their installed places.
     *
     * @param packaging the parent of the directories {@code debian} and {@code package-scripts}
     * @param environmentFile the file in which the target system keeps the options of Corosync's service
     * @throws IllegalArgumentException if the distribution lacks a bundle that is needed to replace the daemon
     */
    static FileTree of(Path distribution, String name, Path packaging, String environmentFile) throws IOException {
        List<Path> bundles = list(distribution.resolve("bundles"));
        for (String needed : NEEDED) {
            if (bundles.stream().noneMatch(jar -> fileName(jar).startsWith(needed + "-"))) {
                throw new IllegalArgumentException("the distribution " + name + " has no " + needed
                        + ", which is required to replace the Corosync daemon");
            }
        }
        PackageLayout layout = new PackageLayout(distribution);
        for (String directory : List.of("bundles", "lib", "defaults", "samples", "templates")) {
            layout.files.copy(distribution.resolve(directory), HOME + "/" + directory);
        }
        layout.files.copy(distribution.resolve("doc"), DOCUMENTS);
        layout.addScripts(packaging.resolve("debian/carousel.8"));
        layout.addSettings();
        layout.addService(environmentFile);
        return layout.files;
    }

    /**
     * Returns the version for dpkg and rpm, in which a snapshot sorts before its release. It includes the name of the
     * distribution, so that packages of different distributions replace each other. The satellite's package has its own name.
     */
    static String version(String name, String version) {
        boolean isPlain = name.equals("standard") || PackageName.of(name, version) == PackageName.SATELLITE;
        return version.replace('-', '~') + (isPlain ? "" : "+" + name.replace('-', '.'));
    }

    /** Returns whether a distribution is a user's. The Maven plugin appends the project's version to Carousel's. */
    static boolean isCustom(String name, String version) {
        return !STOCK.contains(name) || version.replaceFirst("\\+git[^+]*", "").contains("+");
    }

    /** Adds the settings that a custom distribution ships, as configuration files. */
    static void addCustomSettings(FileTree files, Path distribution) throws IOException {
        for (Path entry : list(distribution.resolve("etc"))) {
            String target = SETTINGS.substring(1) + "/" + fileName(entry);
            if (Files.isDirectory(entry)) {
                files.copy(entry, target);
            } else if (!fileName(entry).equals("README")) {
                files.file(target, Files.readAllBytes(entry), FileTree.FILE_MODE);
            }
        }
    }

    /**
     * Reads a script of dpkg or rpm, and replaces each line {@code #include NAME} with that file of {@code
     * package-scripts}. Some scripts run while the package's files do not exist, so they cannot source them.
     */
    static String script(Path file, Path packaging) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String line : Files.readAllLines(file)) {
            text.append(
                    line.startsWith(INCLUDE)
                            ? Files.readString(
                                    packaging.resolve(PACKAGE_SCRIPTS).resolve(line.substring(INCLUDE.length())))
                            : line + "\n");
        }
        return text.toString();
    }

    /** Adds the scripts with which the Debian package changes the engine of the service. */
    static void addPackageScripts(FileTree files, Path packaging) throws IOException {
        for (Path script : list(packaging.resolve(PACKAGE_SCRIPTS))) {
            files.file(
                    HOME + "/" + PACKAGE_SCRIPTS + "/" + fileName(script),
                    Files.readAllBytes(script),
                    fileName(script).endsWith(".sh") ? FileTree.FILE_MODE : FileTree.EXECUTABLE_MODE);
        }
    }

    private void addScripts(Path manualPage) throws IOException {
        for (Path script : list(distribution.resolve("bin"))) {
            String file = fileName(script);
            boolean isSourced = file.endsWith(".sh"); // The other scripts source the .sh files.
            files.file(
                    HOME + "/bin/" + file,
                    Files.readAllBytes(script),
                    isSourced ? FileTree.FILE_MODE : FileTree.EXECUTABLE_MODE);
            if (!isSourced) {
                files.link("usr/bin/" + file, "../share/carousel/bin/" + file);
                files.link(MANUAL + "/" + file + ".8.gz", "carousel.8.gz");
            }
        }
        files.link("usr/share/bash-completion/completions/carousel", "../../carousel/bin/bash-completion.sh");
        files.compressedFile(MANUAL + "/carousel.8.gz", Files.readString(manualPage));
    }

    private void addSettings() throws IOException {
        files.file(
                SETTINGS.substring(1) + "/README",
                Files.readString(distribution.resolve("etc/README")).replace("../defaults", "/" + HOME + "/defaults"));
        files.file(
                SETTINGS.substring(1) + "/jvm.options", Files.readString(distribution.resolve("defaults/jvm.options")));
        files.file(DEPLOYED.substring(1) + "/README", Files.readString(distribution.resolve("deploy/README")));
        // These links provide the default directories for a node that is started manually.
        files.link(HOME + "/etc", SETTINGS);
        files.link(HOME + "/deploy", DEPLOYED);
        files.link(HOME + "/state", STATE);
    }

    /**
     * Converts the distribution's unit to a drop-in. The [Install] section is omitted, because Corosync's unit has it.
     */
    private void addService(String environmentFile) throws IOException {
        String unit = Files.readString(distribution.resolve("systemd/corosync.service"));
        String dropIn = "# While the carousel package is installed, corosync.service runs a Carousel node.\n"
                + unit.substring(unit.indexOf("[Unit]"), unit.indexOf("[Install]"))
                        .stripTrailing()
                        .replace("/etc/default/corosync", environmentFile)
                        .replaceFirst("(?m)^Documentation=.*", "Documentation=man:carousel(8)")
                        .replace(
                                "/opt/carousel/bin/carousel-node",
                                "/" + HOME + "/bin/carousel-node --etc " + SETTINGS + " --deploy " + DEPLOYED)
                        .replace("/opt/carousel/", "/" + HOME + "/")
                + "\n";
        files.file(UNITS + "/corosync.service.d/carousel.conf", dropIn);
        files.file(UNITS + "/" + SANDBOX, Files.readString(distribution.resolve("systemd/" + SANDBOX)));
    }
}
