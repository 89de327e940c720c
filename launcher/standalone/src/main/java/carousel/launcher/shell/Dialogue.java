package carousel.launcher.shell;

import carousel.text.Printable;
import carousel.text.ShellFrame;
import carousel.text.command.Caller;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers the requests of a command that needs its user: asks a question, or runs the editor. See {@link Caller}. */
final class Dialogue {
    /** Prints a prompt and reads a line. Returns an empty string at the end of the input. */
    interface Prompt {
        String readLine(String text) throws IOException;
    }

    private static final Path DEBIAN_EDITOR = Path.of("/usr/bin/editor");

    private final @Nullable Prompt prompt;
    private final Map<String, String> environment;

    /** The file that the running command is editing, and what it first contained. */
    private @Nullable Path file;

    private byte[] original = new byte[0];

    /** @param prompt null without a terminal */
    Dialogue(@Nullable Prompt prompt, Map<String, String> environment) {
        this.prompt = prompt;
        this.environment = environment;
    }

    /** Prompts on standard error, so that standard output can be JSON. */
    static String readStandardInput(String text) throws IOException {
        System.err.print(text);
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int octet = System.in.read(); octet >= 0 && octet != '\n'; octet = System.in.read()) {
            line.write(octet);
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    /** Returns the command line that describes this client to the node. */
    String variables() {
        String name = Caller.userOfProcess(environment);
        return Caller.USER + "='" + name.replaceAll("['\\p{Cntrl}]", "?") + "'; " + Caller.DIALOGUE + "="
                + (prompt == null ? "editor" : "terminal");
    }

    ShellFrame respond(ShellFrame request, OutputStream errors) throws IOException {
        if (request.type() == ShellFrame.CONFIRM) {
            boolean agrees = prompt != null
                    && prompt.readLine(Printable.of(request.text()) + " [y/N] ")
                            .strip()
                            .matches("(?i)y|yes");
            return ShellFrame.ofText(agrees ? ShellFrame.ACCEPT : ShellFrame.DECLINE, "");
        }
        byte[] content = new byte[request.payload().remaining()];
        request.payload().get(content);
        try {
            return new ShellFrame(ShellFrame.ACCEPT, ByteBuffer.wrap(edit(content)));
        } catch (IOException e) {
            print(errors, "Cannot edit the file: " + e.getMessage() + ".");
            return ShellFrame.ofText(ShellFrame.DECLINE, "");
        }
    }

    private byte[] edit(byte[] content) throws IOException {
        String editor = editor();
        Path edited = file;
        if (edited == null) {
            // The service has a private /tmp, so "cluster apply" could not read a file that is kept there.
            Path home = Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")));
            Path directory = Files.isDirectory(home) && Files.isWritable(home)
                    ? Files.createTempDirectory(home, "carousel-edit-")
                    : Files.createTempDirectory("carousel-edit-");
            edited = directory.resolve("corosync.conf").toAbsolutePath();
            file = edited;
            original = content;
        }
        Files.write(edited, content);
        try {
            // The shell splits the editor's options. An editor runs as long as its user likes, so it has no timeout.
            int status = new ProcessBuilder("sh", "-c", editor + " \"$1\"", "sh", edited.toString())
                    .inheritIO()
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new IOException("the editor \"" + editor + "\" exited with status " + status);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the editor was interrupted", e);
        }
        byte[] result = read(edited);
        if (result.length > ShellFrame.MAX_PAYLOAD_BYTES) {
            throw new IOException("it has more than " + ShellFrame.MAX_PAYLOAD_BYTES + " bytes");
        }
        return result;
    }

    private String editor() throws IOException {
        for (String variable : new String[] {"EDITOR", "VISUAL"}) {
            String editor = environment.getOrDefault(variable, "");
            if (!editor.isBlank()) {
                return editor;
            }
        }
        if (prompt == null) {
            throw new IOException("there is no terminal, and the variable EDITOR is not set");
        }
        return Files.isExecutable(DEBIAN_EDITOR) ? DEBIAN_EDITOR.toString() : "vi";
    }

    private static byte[] read(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            throw new IOException("the editor has removed " + path);
        }
        try (InputStream in = Files.newInputStream(path)) {
            return in.readNBytes(ShellFrame.MAX_PAYLOAD_BYTES + 1);
        }
    }

    /** Deletes the edited file at the end of a command, unless the user's work would be lost. */
    void finish(boolean isApplied, OutputStream errors) throws IOException {
        Path edited = file;
        file = null;
        if (edited == null) {
            return;
        }
        if (!isApplied && Files.isRegularFile(edited) && !Arrays.equals(original, read(edited))) {
            print(errors, "Your edit is kept in " + edited + ".");
            return;
        }
        try (Stream<Path> paths = Files.walk(edited.getParent())) { // The editor may have left a backup file.
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static void print(OutputStream errors, String line) throws IOException {
        errors.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        errors.flush();
    }
}
