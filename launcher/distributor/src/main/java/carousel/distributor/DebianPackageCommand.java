package carousel.distributor;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Builds a Debian package from a distribution, without needing Debian's tools. */
public final class DebianPackageCommand {
    private static final int ARGUMENTS = 6;

    private DebianPackageCommand() {}

    /**
     * Builds the package. The arguments are the distribution directory, the packaging directory, the name, the version,
     * the timestamp for all files, and the output file.
     */
    public static void main(String[] arguments) {
        if (arguments.length != ARGUMENTS) {
            System.err.println("usage: DebianPackageCommand DIRECTORY PACKAGING NAME VERSION TIME FILE");
            System.exit(2);
        }
        try {
            new DebianPackage(Path.of(arguments[0]), Path.of(arguments[1]))
                    .write(arguments[2], arguments[3], Instant.parse(arguments[4]), Path.of(arguments[5]));
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("carousel: cannot build the Debian package: " + e.getMessage());
            System.exit(1);
        }
    }
}
