package carousel.distributor;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Builds a Debian package or an RPM from a distribution, without needing dpkg or rpm. */
public final class PackageCommand {
    private static final int ARGUMENTS = 6;

    private PackageCommand() {}

    /**
     * Builds the package. The arguments are the distribution directory, the parent of the directories {@code debian}
     * and {@code rpm}, the name, the version, the timestamp for all files, and the output file. The extension of the
     * output file selects the format.
     */
    public static void main(String[] arguments) {
        if (arguments.length != ARGUMENTS || !arguments[5].matches(".*\\.(deb|rpm)")) {
            System.err.println("usage: PackageCommand DIRECTORY PACKAGING NAME VERSION TIME FILE.deb|FILE.rpm");
            System.exit(2);
        }
        Path distribution = Path.of(arguments[0]);
        Path packaging = Path.of(arguments[1]);
        String name = arguments[2];
        String version = arguments[3];
        Instant time = Instant.parse(arguments[4]);
        Path target = Path.of(arguments[5]);
        try {
            if (target.toString().endsWith(".rpm")) {
                new RpmPackage(distribution, packaging.resolve("rpm")).write(name, version, time, target);
            } else {
                new DebianPackage(distribution, packaging.resolve("debian")).write(name, version, time, target);
            }
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("carousel: cannot build " + target.getFileName() + ": " + e.getMessage());
            System.exit(1);
        }
    }
}
