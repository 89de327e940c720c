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
            "Checks recorded exchanges between Corosync's clients and a real daemon (in the format of ipc-wire 16) against the IPC server:"
                    + " every request is read as the reference reads it, and every answer and event comes out with the fields that the"
                    + " daemon sent.",
            "A line for each file that fails, then: N files, N messages, N failed. Files of layouts and of rings in shared memory are"
                    + " passed over."
        })
public final class VerifyIpcCommand extends VerifyCommand {
    private VerifyIpcCommand() {}

    /** Runs the verification; the process ends with the result. */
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
            throw nothing("there is no recording of exchanges in it");
        }
        out.println(files + " files, " + messages + " messages, " + failed + " failed");
        return failed;
    }
}
