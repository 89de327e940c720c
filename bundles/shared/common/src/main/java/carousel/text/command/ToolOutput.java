package carousel.text.command;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** The standard output and standard error of a tool. */
public record ToolOutput(PrintStream out, PrintStream err) {
    /** Returns the streams of the running Gogo command. */
    public static ToolOutput ofCommand() {
        return new ToolOutput(System.out, System.err);
    }

    public void line(String text) {
        print(out, text);
    }

    /** Prints text to standard output without adding a newline. */
    public void text(String text) {
        write(out, text);
    }

    public void error(String text) {
        print(err, text);
    }

    public static void print(PrintStream stream, String text) {
        write(stream, text + "\n");
    }

    /** Writes UTF-8, because the stream's own charset may not cover all characters in cmap values. */
    private static void write(PrintStream stream, String text) {
        stream.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        stream.flush();
    }
}
