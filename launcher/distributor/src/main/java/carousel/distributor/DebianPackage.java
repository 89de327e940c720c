package carousel.distributor;

import static carousel.distributor.FileTree.fileName;
import static carousel.distributor.FileTree.list;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Packages a distribution for Debian. */
final class DebianPackage {
    private static final DateTimeFormatter CHANGELOG_DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.ENGLISH);

    private final Path distribution;
    private final Path packaging;

    /**
     * @param distribution the directory of the distribution
     * @param packaging the directory with the maintainer scripts and other files specific to the package
     */
    DebianPackage(Path distribution, Path packaging) {
        this.distribution = distribution;
        this.packaging = packaging;
    }

    /** Writes the package, with {@code time} as the modification time of all files. */
    void write(String name, String version, Instant time, Path target) throws IOException {
        PackageName packageName = PackageName.of(name, version);
        boolean isCustom = PackageLayout.isCustom(name, version);
        String packageVersion =
                (isCustom ? PackageLayout.CUSTOM_EPOCH + ":" : "") + PackageLayout.version(name, version);
        FileTree files = PackageLayout.of(distribution, name, packaging.resolveSibling(""), "/etc/default/corosync");
        if (isCustom) {
            PackageLayout.addCustomSettings(files, distribution);
        }
        PackageLayout.addPackageScripts(files, packaging.resolveSibling(""));
        files.file("etc/needrestart/conf.d/carousel.conf", read("needrestart"));
        files.file("etc/logrotate.d/carousel", read("logrotate"));
        files.file(
                "usr/share/lintian/overrides/" + packageName.text(), read(packageName.variantOf("lintian-overrides")));
        String documents = "usr/share/doc/" + packageName.text();
        files.file(documents + "/copyright", read("copyright"));
        files.file(documents + "/README", read(packageName.variantOf("README")));
        // Debian requires a changelog in its own format. This one only refers to the project's changelog.
        files.compressedFile(
                documents + "/changelog.gz",
                packageName
                        .fillIn(read("changelog"))
                        .replace("@VERSION@", packageVersion)
                        .replace("@DATE@", CHANGELOG_DATE.format(time.atOffset(ZoneOffset.UTC))));
        DebianArchive archive = new DebianArchive(files);
        for (Path script : list(packaging.resolve("control"))) {
            String text = packageName
                    .fillIn(PackageLayout.script(script, packaging.resolveSibling("")))
                    .replace("@DESCRIPTION@\n", read(packageName.variantOf("description")))
                    .replace("@NAME@", name)
                    .replace("@VERSION@", packageVersion)
                    .replace("@SIZE@", Long.toString(archive.installedKibibytes()));
            archive.control(
                    fileName(script), text, text.startsWith("#!") ? FileTree.EXECUTABLE_MODE : FileTree.FILE_MODE);
        }
        archive.write(target, time);
    }

    private String read(String name) throws IOException {
        return Files.readString(packaging.resolve(name));
    }
}
