package carousel.itest.verify;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base class of the commands that verify a directory of JSON files. */
@Command(
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:all checks passed", "1:at least one check failed", "2:usage error or unreadable file"})
abstract class VerifyCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int WRONG_USE = 2;

    @Parameters(paramLabel = "DIR", description = "directory with the *.json files to verify")
    private Path directory = Path.of("");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public final Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        try {
            int failed = verify(jsonFiles(), out);
            out.flush();
            return failed == 0 ? 0 : FAILED;
        } catch (UnusableFileException | IOException e) {
            err.println("carousel verify: " + e.getMessage());
            err.flush();
            return WRONG_USE;
        }
    }

    /** Prints a line for each failure and a summary. Returns the number of failures. */
    abstract int verify(List<Path> files, PrintWriter out) throws UnusableFileException, IOException;

    /** Returns the error for a directory without suitable files. */
    final UnusableFileException noInputs(String description) {
        return new UnusableFileException(directory, description);
    }

    /** Prints the first problem of a file. */
    static void printFirst(PrintWriter out, String fileName, List<String> wrong) {
        out.println(
                fileName + ": " + wrong.get(0) + (wrong.size() == 1 ? "" : " (and " + (wrong.size() - 1) + " more)"));
        out.flush();
    }

    private List<Path> jsonFiles() throws UnusableFileException, IOException {
        if (!Files.isDirectory(directory)) {
            throw new UnusableFileException(directory, "no such directory");
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(file -> file.toString().endsWith(".json"))
                    .sorted()
                    .toList();
        }
    }
}
