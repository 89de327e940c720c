package carousel.shell.internal.cmapctl;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.os.FileErrors;
import carousel.shell.internal.command.Lines;
import carousel.shell.internal.command.Responses;
import carousel.shell.internal.command.Usage;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import carousel.text.command.ExitStatus;
import carousel.text.command.ToolOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Implements corosync-cmapctl, with the same output and exit statuses. */
final class Cmapctl {
    /** The start of the error that corosync-cmapctl prints when no daemon is running. */
    static final String NOT_INITIALIZED = "Failed to initialize the cmap API";

    private final Cmap cmap;
    private final CmapctlOptions options;
    private final ToolOutput output;
    private final ToolInput input;

    Cmapctl(Cmap cmap, CmapctlOptions options, ToolOutput output, ToolInput input) {
        this.cmap = cmap;
        this.options = options;
        this.output = output;
        this.input = input;
    }

    void run() throws CommandFailure, InterruptedException {
        switch (options.action()) {
            case PRINT -> print();
            case GET -> get();
            case SET ->
                set(
                        options.operands().get(0),
                        options.operands().get(1),
                        options.operands().get(2));
            case DELETE -> {
                for (String key : options.operands()) {
                    delete(key);
                }
            }
            case DELETE_PREFIX -> {
                for (String prefix : options.operands()) {
                    deletePrefix(prefix);
                }
            }
            case TRACK, TRACK_PREFIX -> new CmapWatch(cmap, options, output).run(input.quitHint());
            case CLEAR -> clear();
            case LOAD -> load();
            case HELP -> output.line(Usage.CMAPCTL);
        }
    }

    /** Waits for a response. If the node rejects the request, the error message starts with {@code failure}. */
    private static <T> T await(CompletableFuture<T> future, String failure)
            throws CommandFailure, InterruptedException {
        Responses.stopIfInterrupted();
        return Responses.await(
                future,
                Responses.TIMEOUT_SECONDS,
                Responses.NO_RESPONSE,
                rejected -> Printable.of(failure) + ". Error " + Responses.errorNameAndLimit(rejected));
    }

    private void print() throws CommandFailure, InterruptedException {
        NavigableMap<String, CmapValue> found = new TreeMap<>();
        for (String prefix : options.operands().isEmpty() ? List.of("") : options.operands()) {
            NavigableMap<String, CmapValue> entries = await(cmap.entries(options.map(), prefix), NOT_INITIALIZED);
            found.putAll(entries);
            if (!options.json()) {
                try (Lines lines = new Lines(output)) {
                    for (Map.Entry<String, CmapValue> entry : entries.entrySet()) {
                        lines.add(line(entry.getKey(), entry.getValue()));
                    }
                }
            }
        }
        if (options.json()) {
            CmapJson.print(found, output);
        }
        if (found.isEmpty()) {
            throw new CommandFailure(ExitStatus.FAILED, "");
        }
    }

    private String line(String key, CmapValue value) {
        return CmapText.line(key, value, options.quiet(), options.showsBytes());
    }

    private void get() throws CommandFailure, InterruptedException {
        NavigableMap<String, CmapValue> found = new TreeMap<>();
        for (String key : options.operands()) {
            CmapValue value = await(cmap.get(options.map(), key), "Can't get key " + key);
            found.put(key, value);
            if (!options.json()) {
                output.line(line(key, value));
            }
        }
        if (options.json()) {
            CmapJson.print(found, output);
        }
    }

    private void set(String key, String typeName, String text) throws CommandFailure, InterruptedException {
        CmapType type = CmapText.type(typeName);
        CmapValue value = type == CmapType.BINARY ? new CmapValue.BinaryValue(bytes(text)) : CmapText.parse(type, text);
        await(cmap.set(options.map(), key, value), "Failed to set key " + key);
    }

    private byte[] bytes(String file) throws CommandFailure {
        try {
            return input.read(file);
        } catch (IOException | InvalidPathException e) {
            throw new CommandFailure("Can't open input file: " + Printable.of(FileErrors.reason(e)));
        }
    }

    private void delete(String key) throws CommandFailure, InterruptedException {
        await(cmap.delete(options.map(), key), "Can't delete key " + key);
    }

    /** Deletes the keys with a prefix. Reports and skips keys that cannot be deleted. */
    private void deletePrefix(String prefix) throws CommandFailure, InterruptedException {
        for (String key :
                await(cmap.entries(options.map(), prefix), NOT_INITIALIZED).keySet()) {
            deleteOrReport(key);
        }
    }

    private void deleteOrReport(String key) throws InterruptedException {
        try {
            delete(key);
        } catch (CommandFailure e) {
            output.error(e.message());
        }
    }

    private void clear() throws CommandFailure, InterruptedException {
        String key = "stats.clear." + options.argument();
        await(cmap.set(CmapMap.STATS, key, CmapValue.unsigned8(1)), "Failed to set key " + key);
    }

    private void load() throws CommandFailure, InterruptedException {
        String text;
        try {
            text = new String(input.read(options.argument()), StandardCharsets.UTF_8);
        } catch (IOException | InvalidPathException e) {
            throw new CommandFailure("Couldn't open file.: " + Printable.of(FileErrors.reason(e)));
        }
        for (String line : text.lines().map(String::strip).toList()) {
            if (line.startsWith("^^")) {
                deletePrefix(line.substring(2).strip());
            } else if (line.startsWith("^")) {
                deleteOrReport(line.substring(1).strip());
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                String[] fields = line.split("[ \t]+", 3);
                if (fields.length < 3) {
                    throw new CommandFailure(
                            "Both type and value for key " + Printable.of(fields[0]) + " are required");
                }
                set(fields[0], fields[1], fields[2]);
            }
        }
    }

    /** Gives access to the caller's files and standard input. */
    interface ToolInput {
        /** Reads one of the caller's files, or standard input for {@code -}. */
        byte[] read(String file) throws IOException;

        /** Returns the hint on how to quit a command that runs until interrupted. */
        String quitHint();
    }

    /**
     * Reads a file up to 1 MiB, which is more than any cmap value can hold. A relative file name is resolved against
     * {@code directory}.
     */
    static byte[] readFile(Path directory, String file) throws IOException {
        try (var stream = Files.newInputStream(directory.resolve(file))) {
            return stream.readNBytes(1 << 20);
        }
    }
}
