package carousel.service.maglev.internal;

import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.os.FileErrors;
import carousel.service.maglev.internal.balancer.plane.CapturePlane;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Collectors;

/** Forwards the packets of a capture file into another capture file. The output file is replaced only on success. */
final class Replay {
    /** A replay has a flow table of its own, for which the node's limit on the balancer's memory leaves no space. */
    private static final int MAX_CONNECTIONS = 1 << 20;

    private Replay() {}

    /**
     * Replays the file {@code from} into the file {@code to}.
     *
     * @return the nonzero counters, one per line
     * @throws IOException with a message for the user
     */
    static String run(String from, String to, ForwardingState state) throws IOException {
        CapturePlane plane = new CapturePlane();
        plane.install(withLimitedFlowTable(state));
        Path input = path(from);
        Path output = path(to);
        Path directory = output.getParent();
        if (directory == null || Files.isDirectory(output)) {
            throw new IOException(to + " cannot be written: Is a directory.");
        }
        try (InputStream packets = open(input)) {
            Path temporaryFile = create(directory, to);
            try {
                try (OutputStream forwarded = Files.newOutputStream(temporaryFile)) {
                    plane.run(packets, forwarded);
                }
                Files.move(temporaryFile, output, StandardCopyOption.REPLACE_EXISTING);
            } finally {
                Files.deleteIfExists(temporaryFile);
            }
        }
        return plane.counters().entrySet().stream()
                .filter(counter -> counter.getValue() != 0)
                .map(counter -> counter.getValue() + " " + counter.getKey())
                .collect(Collectors.joining("\n"));
    }

    private static ForwardingState withLimitedFlowTable(ForwardingState state) {
        ForwardingSettings all = state.settings();
        ForwardingSettings limited = new ForwardingSettings(
                all.hashKey(),
                all.tunnel4(),
                all.tunnel6(),
                all.guePort(),
                all.mtuBytes(),
                all.newFlowsPerSecond(),
                Math.min(all.connections(), MAX_CONNECTIONS),
                all.device(),
                all.interfaces(),
                all.persistent(),
                all.tracer());
        return new ForwardingState(state.epoch(), limited, state.addresses(), state.pools(), state.balancers());
    }

    /** Requires an absolute path, because the user does not know the node's working directory. */
    private static Path path(String text) throws IOException {
        try {
            Path path = Path.of(text);
            if (!path.isAbsolute()) {
                throw new IOException("\"" + text + "\" is not an absolute path, such as /tmp/in.pcap.");
            }
            return path;
        } catch (InvalidPathException e) {
            throw new IOException("Invalid file name: " + FileErrors.reason(e) + ".", e);
        }
    }

    private static InputStream open(Path input) throws IOException {
        try {
            return Files.newInputStream(input);
        } catch (FileSystemException e) {
            throw new IOException(input + " cannot be read: " + FileErrors.reason(e) + ".", e);
        }
    }

    private static Path create(Path directory, String to) throws IOException {
        try {
            return Files.createTempFile(directory, "replay", ".pcap");
        } catch (FileSystemException e) {
            throw new IOException(to + " cannot be written: " + FileErrors.reason(e) + ".", e);
        }
    }
}
