package carousel.itest.verify;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import picocli.CommandLine;

/** The exit status and output of a command. */
record Outcome(int status, List<String> output, String errors) {
    static Outcome of(CommandLine command, String... arguments) {
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        int status = command.setOut(new PrintWriter(output))
                .setErr(new PrintWriter(errors))
                .execute(arguments);
        return new Outcome(status, output.toString().lines().toList(), errors.toString());
    }
}
