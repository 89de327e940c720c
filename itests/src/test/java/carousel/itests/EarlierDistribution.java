package carousel.itests;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A distribution of a released version. Its own programs, settings and bundles are test resources; the third-party
 * libraries are those of the current build.
 */
final class EarlierDistribution {
    /** Commit 963ccc9. It starts every jar that it finds, so it must not get the library for another processor. */
    static final EarlierDistribution MINIMAL_0_1 =
            new EarlierDistribution("minimal", "963ccc9", library -> !library.contains("linux-aarch_64"));

    /** Commit 8196e3fe. To keep the resource small, it lacks notify, metrics, XDP, Bouncy Castle and all compression but zlib. */
    static final EarlierDistribution FULL_0_2 = new EarlierDistribution("full", "8196e3fe", library -> true);

    private final String name;
    private final String commit;
    private final Predicate<String> takesLibrary;

    private EarlierDistribution(String name, String commit, Predicate<String> takesLibrary) {
        this.name = name;
        this.commit = commit;
        this.takesLibrary = takesLibrary;
    }

    /** Returns the archive of the same distribution from the current build. */
    Path currentArchive() {
        return Path.of(System.getProperty(name + ".archive"));
    }

    /** Writes it into a folder, over what is there. */
    void unpack(Path home) throws IOException, InterruptedException {
        Path current = Path.of(System.getProperty(name + ".dir"));
        for (String jars : List.of("bundles", "lib")) {
            Path folder = Files.createDirectories(home.resolve(jars));
            try (Stream<Path> files = Files.list(current.resolve(jars))) {
                for (Path jar : files.filter(this::isLibrary).toList()) {
                    Path target = folder.resolve(jar.getFileName());
                    Files.deleteIfExists(target);
                    Files.copy(jar, target);
                }
            }
        }
        ProgramRun tar = ProgramRun.of(home, List.of("tar", "xzf", archive().toString(), "-C", home.toString()));
        if (tar.status() != 0) {
            throw new IOException(tar.toString());
        }
    }

    private boolean isLibrary(Path jar) {
        String file = jar.getFileName().toString();
        return file.endsWith(".jar") && !file.startsWith("carousel.") && takesLibrary.test(file);
    }

    private Path archive() throws IOException {
        try {
            return Path.of(EarlierDistribution.class
                    .getResource("/" + name + "-" + commit + ".tar.gz")
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IOException(e);
        }
    }
}
