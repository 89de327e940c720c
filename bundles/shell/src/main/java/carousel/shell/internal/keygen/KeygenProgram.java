package carousel.shell.internal.keygen;

import carousel.text.command.CommandFailure;
import carousel.text.command.ExitStatus;
import carousel.text.command.ToolOutput;
import java.nio.file.Path;
import java.util.List;

/** The standalone program {@code carousel-keygen}. It exists because the key is needed before the first node runs. */
public final class KeygenProgram {
    private KeygenProgram() {}

    /** Runs the tool and exits with its status. */
    public static void main(String[] arguments) {
        ToolOutput output = ToolOutput.ofCommand();
        int status = ExitStatus.SUCCESS;
        try {
            new Keygen(Path.of(""), output).run(KeygenOptions.parse(List.of(arguments), output));
        } catch (CommandFailure e) {
            output.error(e.message());
            status = e.status();
        }
        System.exit(status);
    }
}
