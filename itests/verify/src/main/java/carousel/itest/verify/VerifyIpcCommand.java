package carousel.itest.verify;

import carousel.itest.verify.ipc.IpcRecording;
import carousel.itest.verify.ipc.IpcVerification;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Verifies a directory of recorded libqb client exchanges. */
@Command(
        name = "carousel verify ipc",
        description = {
            "Replays recorded exchanges between C clients and a Corosync daemon against Carousel's IPC server."
                    + " Every request must be decoded as specified, and every response and event must have the fields that the"
                    + " daemon sent. The file format is in bundles/ipc/spec/ipc-wire.md, section 16.",
            "Prints a line for each file that fails, then \"N files, N messages, N failed\". Files that describe layouts or shared"
                    + " memory rings are skipped."
        })
public final class VerifyIpcCommand extends VerifyCommand {
    private VerifyIpcCommand() {}

    /** Runs the verification and exits with the result. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new VerifyIpcCommand());
    }

    @Override
    int verify(List<Path> jsonFiles, PrintWriter out) throws UnusableFileException, IOException {
        IpcVerification verification = new IpcVerification();
        int files = 0;
        int messages = 0;
        int failed = 0;
        for (Path file : jsonFiles) {
            IpcRecording recording = IpcRecording.read(file);
            if (recording == null) {
                continue;
            }
            files++;
            messages += recording.messageCount();
            List<String> wrong = verification.verify(recording);
            if (!wrong.isEmpty()) {
                failed++;
                printFirst(out, recording.fileName(), wrong);
            }
        }
        if (files == 0) {
            throw noInputs("the directory contains no IPC recordings");
        }
        out.println(files + " files, " + messages + " messages, " + failed + " failed");
        return failed;
    }
}
