package carousel.itest.verify;

import carousel.api.internal.maglev.DataPlane;
import carousel.itest.verify.maglev.ChainedPlanes;
import carousel.itest.verify.maglev.MaglevVectors;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Verifies a directory of load balancer test vectors. */
@Command(
        name = "carousel verify maglev",
        description = {
            "Checks the load balancer against test vectors (\"format\": \"maglev-vector-1\"). The vectors cover lookup tables, flow"
                    + " hashes with their slots, and input packets with their expected output.",
            "Prints a line for each case that fails, then \"N files, N cases, N failed\". Other JSON files are skipped."
        })
public final class VerifyMaglevCommand extends VerifyCommand {
    @Option(
            names = "--kernel",
            description =
                    "run packets through the XDP program first, and the remaining ones through user space; requires root and libbpf1")
    private boolean isInKernel;

    private VerifyMaglevCommand() {}

    /** Runs the verification and exits with the result. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new VerifyMaglevCommand());
    }

    @Override
    int verify(List<Path> jsonFiles, PrintWriter out) throws UnusableFileException {
        if (!isInKernel) {
            return verify(jsonFiles, out, () -> new MemoryPlane(System::nanoTime));
        }
        try (ChainedPlanes planes = new ChainedPlanes()) { // one for all, since loading takes long
            return verify(jsonFiles, out, () -> planes);
        }
    }

    private int verify(List<Path> jsonFiles, PrintWriter out, Supplier<DataPlane> planes) throws UnusableFileException {
        int files = 0;
        int cases = 0;
        int failed = 0;
        for (Path file : jsonFiles) {
            try {
                MaglevVectors vectors = MaglevVectors.read(file);
                if (vectors == null) {
                    continue;
                }
                files++;
                cases += vectors.count();
                for (String wrong : vectors.verify(planes)) {
                    failed++;
                    out.println(file.getFileName() + ": " + wrong);
                    out.flush();
                }
            } catch (IOException e) {
                throw new UnusableFileException(file, String.valueOf(e.getMessage()));
            }
        }
        if (files == 0) {
            throw noInputs("the directory contains no load balancer vectors");
        }
        out.println(files + " files, " + cases + " cases, " + failed + " failed");
        return failed;
    }
}
