package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itests.links.KnetMessages.Received;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A handle of the real libknet: the C program {@code knetpeer} in a process of its own. */
final class LibknetPeer implements AutoCloseable {
    private static final Path SOURCE = Path.of(System.getProperty("native.dir")).resolve("knetpeer.c");

    private static Path program;

    private final Process process;
    private final Writer commands;
    private final BufferedReader responses;

    /** Starts the program, optionally after a command prefix that enters a network namespace. */
    LibknetPeer(int hostId, String... inside) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(inside));
        command.addAll(List.of(program().toString(), Integer.toString(hostId)));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        commands = process.outputWriter(StandardCharsets.US_ASCII);
        responses = process.inputReader(StandardCharsets.US_ASCII);
    }

    /** Returns why libknet is unavailable, or an empty result if it is available. */
    static Optional<String> missing() throws IOException, InterruptedException {
        if (run("sh", "-c", "command -v cc") != 0) {
            return Optional.of("the peer on libknet needs the program cc (.ci/run installs it)");
        }
        if (!Files.exists(Path.of("/usr/include/libknet.h"))) {
            return Optional.of("the peer on libknet needs libknet-dev (.ci/run installs it)");
        }
        return Optional.empty();
    }

    private static synchronized Path program() throws IOException, InterruptedException {
        if (program == null) {
            Path directory = Files.createTempDirectory("knetpeer");
            Path made = directory.resolve("knetpeer");
            directory.toFile().deleteOnExit();
            made.toFile().deleteOnExit();
            int status = run("cc", "-O2", "-Wall", "-Werror", "-o", made.toString(), SOURCE.toString(), "-lknet");
            assertEquals(0, status, "knetpeer.c does not compile");
            program = made;
        }
        return program;
    }

    private static int run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        process.getOutputStream().close();
        return process.waitFor();
    }

    /** Sends one command and returns the text after "ok". Throws an exception for an error response. */
    synchronized String command(String command) {
        try {
            commands.write(command + "\n");
            commands.flush();
            return response(command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String response(String command) throws IOException {
        String response = responses.readLine();
        String name = command.split(" ", 2)[0];
        if (response == null) {
            throw new IOException("knetpeer ended instead of answering: " + name);
        }
        if (!response.startsWith("ok")) {
            throw new IllegalStateException(name + ": " + response);
        }
        return response.substring(2).strip();
    }

    private synchronized List<String> commandLines(String command) {
        int count = Integer.parseInt(command(command));
        List<String> lines = new ArrayList<>(count);
        try {
            for (int i = 0; i < count; i++) {
                lines.add(responses.readLine());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return lines;
    }

    void crypto(int slot, String model, String cipher, String hash, byte[] key) {
        command("crypto " + slot + " " + model + " " + cipher + " " + hash + " "
                + HexFormat.of().formatHex(key));
    }

    void send(KnetMessages messages) {
        command("send " + messages.arguments());
    }

    int received() {
        return Integer.parseInt(command("count"));
    }

    /** Returns the messages received since the last call. */
    List<Received> take() {
        return commandLines("take").stream().map(Received::parse).toList();
    }

    /** libknet's own log since the last call. */
    List<String> log() {
        return commandLines("log");
    }

    int dataMtuBytes() {
        return Integer.parseInt(command("mtu"));
    }

    /** Status and counters of a link. */
    Values status(int hostId, int link) {
        return new Values(command("status " + hostId + " " + link));
    }

    Values statistics() {
        return new Values(command("stats"));
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Parses the named numbers of a response. */
    static final class Values {
        private final Map<String, String> values = new HashMap<>();

        Values(String response) {
            for (String pair : response.split(" ", -1)) {
                String[] parts = pair.split("=", 2);
                values.put(parts[0], parts[1]);
            }
        }

        long get(String name) {
            return Long.parseLong(text(name));
        }

        String text(String name) {
            String value = values.get(name);
            if (value == null) {
                throw new IllegalArgumentException("knetpeer reports no " + name);
            }
            return value;
        }

        boolean is(String name) {
            return get(name) != 0;
        }
    }

    /** Kills the process. */
    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
