package carousel.distributor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** Writes the software bill of materials (SBOM) of a distribution. */
public final class SbomCommand {
    private static final int ARGUMENTS = 6;

    private SbomCommand() {}

    /**
     * Writes the SBOM. The arguments are the distribution directory, Maven's dependency list, the name, the version,
     * the timestamp and the output file.
     */
    public static void main(String[] arguments) {
        if (arguments.length != ARGUMENTS) {
            System.err.println("usage: SbomCommand DIRECTORY DEPENDENCIES NAME VERSION TIME FILE");
            System.exit(2);
        }
        try {
            Sbom sbom = new Sbom(Path.of(arguments[0]), Artifact.parseList(Files.readAllLines(Path.of(arguments[1]))));
            Files.writeString(
                    Path.of(arguments[5]), sbom.json(arguments[2], arguments[3], Instant.parse(arguments[4])));
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("carousel: cannot create the SBOM: " + e.getMessage());
            System.exit(1);
        }
    }
}
