package carousel.itest.verify;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Verifies a directory of libknet recordings. */
@Command(
        name = "carousel verify knet",
        description = {
            "Replays recorded libknet traffic against Carousel's link manager and its crypto and compression providers."
                    + " Every datagram must be decrypted, decoded, delivered and answered as libknet did, and the sent packets must be"
                    + " reproduced byte for byte. The file format is in itests/recordings/README.md.",
            "Prints a line for each file that fails, then \"N files, N packets, N failed\"."
        })
public final class VerifyKnetCommand extends VerifyCommand {
    private VerifyKnetCommand() {}

    /** Runs the verification and exits with the result. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new VerifyKnetCommand());
    }

    @Override
    int verify(List<Path> files, PrintWriter out) throws UnusableFileException, IOException {
        if (files.isEmpty()) {
            throw noInputs("the directory contains no *.json files");
        }
        KnetVerification verification = new KnetVerification();
        int packets = 0;
        int failed = 0;
        for (Path file : files) {
            KnetRecording recording = KnetRecording.read(file);
            packets += recording.datagramCount();
            List<String> wrong = verification.verify(recording);
            if (!wrong.isEmpty()) {
                failed++;
                printFirst(out, recording.fileName, wrong);
            }
        }
        out.println(files.size() + " files, " + packets + " packets, " + failed + " failed");
        return failed;
    }
}
