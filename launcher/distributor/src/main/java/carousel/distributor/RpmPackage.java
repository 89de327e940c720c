package carousel.distributor;

import static org.eclipse.packager.rpm.deps.RpmDependencyFlags.EQUAL;
import static org.eclipse.packager.rpm.deps.RpmDependencyFlags.GREATER;
import static org.eclipse.packager.rpm.deps.RpmDependencyFlags.LESS;
import static org.eclipse.packager.rpm.deps.RpmDependencyFlags.RPMLIB;
import static org.eclipse.packager.rpm.deps.RpmDependencyFlags.SCRIPT_PRE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.packager.rpm.FileFlags;
import org.eclipse.packager.rpm.RpmTag;
import org.eclipse.packager.rpm.RpmVersion;
import org.eclipse.packager.rpm.build.BuilderContext;
import org.eclipse.packager.rpm.build.BuilderOptions;
import org.eclipse.packager.rpm.build.DigestAlgorithm;
import org.eclipse.packager.rpm.build.FileInformation;
import org.eclipse.packager.rpm.build.FileInformationProvider;
import org.eclipse.packager.rpm.build.RpmBuilder;
import org.eclipse.packager.rpm.deps.Dependencies;
import org.eclipse.packager.rpm.deps.RpmDependencyFlags;
import org.eclipse.packager.rpm.header.Header;

/** Packages a distribution as an RPM, for Fedora, the RHEL family and SUSE. The output is reproducible. */
final class RpmPackage {
    private static final String LICENCES = "usr/share/licenses/";

    // These are the numbers of header tags in rpmtag.h.
    private static final int CHANGELOG_TIME = 1080;
    private static final int CHANGELOG_NAME = 1081;
    private static final int CHANGELOG_TEXT = 1082;

    private final Path distribution;
    private final Path packaging;

    /**
     * @param distribution the directory of the distribution
     * @param packaging the directory with the scriptlets. The man page and the copyright notices come from the
     *     directory {@code debian} next to it
     */
    RpmPackage(Path distribution, Path packaging) {
        this.distribution = distribution;
        this.packaging = packaging;
    }

    /** Writes the package, with {@code time} as the build time and as the modification time of all files. */
    void write(String name, String version, Instant time, Path target) throws IOException {
        PackageName packageName = PackageName.of(name, version);
        Path debian = packaging.resolveSibling("debian");
        FileTree files = PackageLayout.of(distribution, name, packaging.resolveSibling(""), "/etc/sysconfig/corosync");
        files.file(LICENCES + packageName.text() + "/LICENSE", Files.readString(distribution.resolve("LICENSE")));
        files.file(LICENCES + packageName.text() + "/copyright", Files.readString(debian.resolve("copyright")));

        boolean isCustom = PackageLayout.isCustom(name, version);
        if (isCustom) {
            PackageLayout.addCustomSettings(files, distribution);
        }
        RpmVersion rpmVersion = new RpmVersion(
                isCustom ? Integer.valueOf(PackageLayout.CUSTOM_EPOCH) : null,
                PackageLayout.version(name, version),
                "1");
        BuilderOptions options = new BuilderOptions();
        options.setFileDigestAlgorithm(DigestAlgorithm.SHA256); // Hosts in FIPS mode reject the default, MD5.
        Files.deleteIfExists(target);
        try (RpmBuilder builder = new RpmBuilder(packageName.text(), rpmVersion, "noarch", target, options)) {
            describe(builder.getInformation(), packageName, name, rpmVersion);
            addDependencies(builder, packageName);
            addFiles(builder.newContext(), files, time);
            builder.setPreInstallationScript(
                    packageName.fillIn(script("pre")).replace("@VERSION@", rpmVersion.toString()));
            builder.setPostTransactionScript(packageName.fillIn(script("posttrans")));
            builder.setPreRemoveScript(packageName.fillIn(script("preun")));
            builder.setPostRemoveScript(packageName.fillIn(script("postun")));
            builder.setHeaderCustomizer(header -> {
                addChangelog(header, rpmVersion, time);
                makeReproducible(header, time);
            });
            builder.build();
        }
    }

    private void describe(
            RpmBuilder.PackageInformation information, PackageName packageName, String name, RpmVersion version)
            throws IOException {
        information.setSummary("Corosync-compatible cluster engine (distribution " + name + ")");
        information.setDescription(read(packageName.variantOf("description")).strip());
        information.setLicense("Apache-2.0 AND MIT AND BSD-2-Clause AND BSD-3-Clause AND 0BSD");
        information.setGroup("System Environment/Daemons");
        information.setPackager("Carousel");
        information.setBuildHost("localhost");
        // Tools treat a package without this tag as a source package.
        information.setSourcePackage(packageName.text() + "-" + version.getVersion() + "-1.src.rpm");
    }

    private static void addDependencies(RpmBuilder builder, PackageName packageName) {
        builder.addConflicts(packageName.conflict().text(), "");
        builder.addRequirement("corosync", "3", GREATER, EQUAL);
        // Only a system's default Java provides the name without a version, and that Java may be too old.
        builder.addRequirement("(jre-25-headless or jre-headless >= 1:25)", "");
        builder.addRequirement("rpmlib(RichDependencies)", "4.12.0-1", LESS, EQUAL, RPMLIB);
        // The scripts and the supervisor use these tools, which a minimal installation may lack.
        for (String tools : List.of("bash", "diffutils", "findutils", "grep", "sed", "util-linux")) {
            builder.addRequirement(tools, "");
        }
        // The systems have getconf in different packages.
        for (String tools : List.of("coreutils", "/usr/bin/getconf")) {
            builder.addRequirement(tools, "", SCRIPT_PRE);
        }
        builder.addRecommends("iproute", "");
        if (packageName == PackageName.MEMBER) {
            builder.addRecommends("nftables", "");
            for (String optional : List.of("libbpf", "lksctp-tools", "pacemaker", "pcs")) {
                builder.addSuggests(optional, "");
            }
        }
    }

    private static void addFiles(BuilderContext context, FileTree files, Instant time) throws IOException {
        for (Map.Entry<String, FileTree.Item> item : files.items().entrySet()) {
            String path = item.getKey();
            if (item.getValue() instanceof FileTree.File file) {
                context.addFile(path, file.content, attributes(file.mode, flags(path), time));
            } else if (item.getValue() instanceof FileTree.Link link) {
                context.addSymbolicLink(
                        path, relativeTarget(path, link.target()), attributes(FileTree.LINK_MODE, flags(path), time));
            } else if (isOwnDirectory(path)) {
                context.addDirectory(path, attributes(FileTree.DIRECTORY_MODE, EnumSet.noneOf(FileFlags.class), time));
            }
        }
    }

    /** Converts the absolute targets that Debian's policy requires, because RPM's convention is a relative link. */
    private static String relativeTarget(String link, String target) {
        return target.startsWith("/")
                ? Path.of("/", link, "..")
                        .normalize()
                        .relativize(Path.of(target))
                        .toString()
                : target;
    }

    /** Excludes directories such as /usr/bin, because rpm reports a conflict if their owners disagree on the mode. */
    private static boolean isOwnDirectory(String path) {
        return path.contains("/carousel") || path.endsWith("/corosync.service.d");
    }

    private static Set<FileFlags> flags(String path) {
        if (path.startsWith("etc/")) {
            return EnumSet.of(FileFlags.CONFIGURATION, FileFlags.NOREPLACE);
        }
        if (path.startsWith(PackageLayout.DOCUMENTS) || path.startsWith(PackageLayout.MANUAL)) {
            return EnumSet.of(FileFlags.DOC);
        }
        return path.startsWith(LICENCES) ? EnumSet.of(FileFlags.LICENSE) : EnumSet.noneOf(FileFlags.class);
    }

    private static FileInformationProvider<Object> attributes(int mode, Set<FileFlags> flags, Instant time) {
        FileInformation information = new FileInformation();
        information.setMode((short) mode);
        information.setFileFlags(flags);
        information.setTimestamp(time);
        return (path, source, type) -> information;
    }

    private static void addChangelog(Header<RpmTag> header, RpmVersion version, Instant time) {
        header.putInt(CHANGELOG_TIME, (int) time.getEpochSecond());
        header.putStringArray(CHANGELOG_NAME, "Carousel - " + version);
        header.putStringArray(CHANGELOG_TEXT, "- See /" + PackageLayout.DOCUMENTS + "/CHANGELOG.md for the changes.");
    }

    /** Replaces the current time, and the hash order of requirements that differ only in their flags. */
    private static void makeReproducible(Header<RpmTag> header, Instant time) {
        header.putInt(RpmTag.BUILDTIME, (int) time.getEpochSecond());
        Dependencies.putRequirements(
                header,
                Dependencies.getRequirements(header).stream()
                        .sorted(Comparator.comparingInt(
                                requirement -> RpmDependencyFlags.encode(requirement.getFlags())))
                        .toList());
    }

    private String script(String name) throws IOException {
        return PackageLayout.script(packaging.resolve(name), packaging.resolveSibling(""));
    }

    private String read(String name) throws IOException {
        return Files.readString(packaging.resolve(name));
    }
}
