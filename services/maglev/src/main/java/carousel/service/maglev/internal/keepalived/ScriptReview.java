package carousel.service.maglev.internal.keepalived;

import carousel.api.os.FileErrors;
import carousel.text.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads a command and the scripts that it calls on this host, and adds a note for each {@link ScriptText.Finding} and
 * for each script that cannot be read. It runs nothing, and quotes no content, because scripts contain passwords.
 */
final class ScriptReview {
    static final int MAX_SCRIPT_BYTES = 256 << 10;
    static final int MAX_SCRIPTS = 200;

    private static final String ELF_MAGIC = "\u007fELF";

    /** The search path of a systemd service. */
    private static final List<String> SEARCH_PATH =
            List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

    /** Binaries in these directories come from the distribution, and are taken for ordinary tools. */
    private static final Pattern SYSTEM_DIRECTORY = Pattern.compile("(/usr)?/s?bin");

    /** The programs that run their first operand. */
    private static final Pattern INTERPRETER = Pattern.compile(
            "(.*/)?((ba|da|a|k|z)?sh|python[0-9.]*|perl|ruby|php|node|lua|expect|source|env|sudo|timeout|nice|nohup|setsid)|\\.");

    /** Options, numbers and bash's names for sockets. */
    private static final Pattern NO_OPERAND = Pattern.compile("-.*|[0-9][0-9.]*[smh]?|/dev/(tcp|udp)/.*");

    private static final Pattern SCRIPT_NAME = Pattern.compile("(?!.*://).*\\w\\.(sh|bash|py|pl|rb)");

    private final Translation result;
    private final Set<String> seen = new HashSet<>();

    ScriptReview(Translation result) {
        this.result = result;
    }

    /** Reviews the command of a setting. A script that several settings name is reported for the first one. */
    void review(Statement setting, List<String> command) {
        File root = new File("/"); // the working directory of keepalived and of the node
        String program = command.get(0);
        read(setting, program.contains("/") ? resolve(root, program) : onSearchPath(program), true);
        new ScriptText(String.join(" ", command))
                .findings()
                .keySet()
                .forEach(found -> result.note(setting, "The command " + found.consequence()));
        // An argument with spaces is either the name of a file, or an inline script.
        List<String> words = new ArrayList<>();
        for (String argument : command) {
            if (argument.contains(" ") && new File(argument).isFile()) {
                read(setting, resolve(root, argument), false);
                words.add(";");
            } else {
                words.add(argument);
            }
        }
        readCalledScripts(setting, new ScriptText(String.join(" ", words)), root);
    }

    private static File resolve(File directory, String name) {
        return name.startsWith("/") ? new File(name) : new File(directory, name);
    }

    private static File onSearchPath(String name) {
        return SEARCH_PATH.stream()
                .map(directory -> new File(directory, name))
                .filter(File::exists)
                .findFirst()
                .orElse(new File(name));
    }

    private void readCalledScripts(Statement setting, ScriptText text, File directory) {
        for (List<String> words : text.words()) {
            boolean followsInterpreter = false;
            for (String word : words) {
                if (NO_OPERAND.matcher(word).matches()) {
                    continue;
                }
                if (word.startsWith("/")) {
                    File file = new File(word);
                    boolean isScript =
                            followsInterpreter || SCRIPT_NAME.matcher(word).matches();
                    if (isScript || (file.isFile() && file.canExecute())) {
                        // After $(dirname $0), the word is only the end of a path.
                        File sibling = new File(directory, word);
                        read(setting, !file.exists() && sibling.exists() ? sibling : file, followsInterpreter);
                    }
                } else if (SCRIPT_NAME.matcher(word).matches()) {
                    String name = new File(word).getName();
                    File sibling = new File(directory, name);
                    read(setting, sibling.exists() ? sibling : onSearchPath(name), false);
                }
                followsInterpreter = INTERPRETER.matcher(word).matches();
            }
        }
    }

    /** {@code isProgram} is true if the file is certain to be run, so that a binary deserves a note. */
    private void read(Statement setting, File file, boolean isProgram) {
        if (!seen.add(file.getPath())) {
            return;
        }
        if (seen.size() > MAX_SCRIPTS) {
            result.note(
                    "Only the first " + MAX_SCRIPTS + " scripts and programs were read. Review the others yourself.");
            return;
        }
        try {
            Optional<ScriptText> text = load(file);
            if (text.isPresent()) {
                text.get()
                        .findings()
                        .forEach((found, line) -> result.note(
                                setting, "The script " + file + " (line " + line + ") " + found.consequence()));
                readCalledScripts(setting, text.get(), new File(String.valueOf(file.getParent())));
            } else if (isProgram
                    && !SYSTEM_DIRECTORY
                            .matcher(String.valueOf(file.getParent()))
                            .matches()) {
                throw new IOException("it is a binary");
            }
        } catch (IOException | InvalidPathException e) {
            result.note(
                    setting,
                    "The script " + file + " cannot be read: " + FileErrors.reason(e)
                            + ". Check that it exists on the servers, does not stop keepalived, and does not use /tmp.");
        }
    }

    /** Returns the text of a script, or nothing for a binary. */
    private static Optional<ScriptText> load(File file) throws IOException {
        if (!file.isAbsolute()) {
            throw new IOException("it is not on the search path");
        }
        Path path = file.toPath();
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        // Opening a FIFO, a device or a file of the kernel, whose size is 0, can block or have effects.
        if (!attributes.isRegularFile() || attributes.size() == 0) {
            throw new IOException(attributes.isRegularFile() ? "it is empty" : "it is not a regular file");
        }
        try (InputStream input = Files.newInputStream(path)) {
            if (new String(input.readNBytes(ELF_MAGIC.length()), StandardCharsets.ISO_8859_1).equals(ELF_MAGIC)) {
                return Optional.empty();
            }
        }
        return Optional.of(new ScriptText(TextFile.read(path, MAX_SCRIPT_BYTES)));
    }
}
