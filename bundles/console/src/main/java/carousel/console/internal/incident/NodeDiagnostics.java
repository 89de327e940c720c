package carousel.console.internal.incident;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapMap;
import carousel.api.internal.log.FlightRecorder;
import carousel.api.os.FileErrors;
import carousel.console.internal.support.Blocking;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.support.KeyListing;
import carousel.console.internal.support.NodeServices;
import carousel.console.internal.view.ConsoleReport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Collects this node's part of an incident archive. The part is a zip file, which is sent in chunks so that it does not
 * block other messages on the ring.
 */
public final class NodeDiagnostics {
    static final int CHUNK_BYTES = 64 << 10;
    static final String CONFIGURATION = "configuration.txt";
    static final String DATAGRAMS = "datagrams.json";
    static final String DETAILS = "console.json";
    static final String MISSING = "missing.txt";

    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private final NodeServices services;
    private final Supplier<ConsoleReport.Details> details;
    /** The archives being transferred, by requesting node. Each is kept until its last chunk or the next request. */
    private final Map<Integer, byte[]> packed = new HashMap<>();

    public NodeDiagnostics(NodeServices services, Supplier<ConsoleReport.Details> details) {
        this.services = services;
        this.details = details;
    }

    /**
     * Returns a chunk of this node's diagnostics archive. Offset 0 builds a new archive. A chunk shorter than {@link
     * #CHUNK_BYTES} is the last one.
     */
    public synchronized byte[] chunk(int requesterNodeId, int offset) {
        byte[] archive = offset == 0 ? pack() : packed.get(requesterNodeId);
        if (archive == null || offset < 0 || offset > archive.length) {
            throw new ConsoleException("The collected data is no longer available. Collect the incident again.");
        }
        byte[] chunk = Arrays.copyOfRange(archive, offset, Math.min(archive.length, offset + CHUNK_BYTES));
        if (chunk.length < CHUNK_BYTES) {
            packed.remove(requesterNodeId);
        } else {
            packed.put(requesterNodeId, archive);
        }
        return chunk;
    }

    private Map<String, Content> contents() {
        Map<String, Content> files = new LinkedHashMap<>();
        files.put(CONFIGURATION, out -> out.write(lines(services.configuration().map())));
        files.put(
                DATAGRAMS,
                out -> out.write(JsonBytes.of(Blocking.result(services.node().membershipDatagrams()))));
        files.put(DETAILS, out -> out.write(JsonBytes.of(details.get())));
        files.put("counters.txt", out -> {
            out.write(counters(CmapMap.ICMAP, "runtime."));
            out.write(counters(CmapMap.STATS, ""));
        });
        files.put("fdata", this::flightData);
        Path earlier = services.stateDirectory().resolve("fdata");
        if (Files.exists(earlier)) {
            files.put("fdata-earlier", out -> Files.copy(earlier, out));
        }
        files.put("carousel.log", this::log);
        return files;
    }

    /** Zips all files that can be read, and lists the others with the reason in {@link #MISSING}. */
    private byte[] pack() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StringBuilder missing = new StringBuilder();
        SecretFilter secrets = new SecretFilter();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, Content> file : contents().entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                ByteArrayOutputStream content = new ByteArrayOutputStream();
                try {
                    file.getValue().writeTo(content);
                } catch (IOException | ConsoleException e) {
                    missing.append(file.getKey() + ": " + FileErrors.reason(e) + "\n");
                }
                zip.write(secrets.removeFrom(file.getKey(), content.toByteArray()));
            }
            if (!missing.isEmpty()) {
                zip.putNextEntry(new ZipEntry(MISSING));
                zip.write(secrets.removeFrom(MISSING, missing.toString().getBytes(UTF_8)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private byte[] counters(CmapMap map, String prefix) {
        return lines(KeyListing.of(services.query(Cmap.class, cmap -> cmap.entries(map, prefix))));
    }

    static byte[] lines(Map<String, ?> keys) {
        StringBuilder text = new StringBuilder();
        keys.forEach((key, value) -> text.append(key + " = " + value + "\n"));
        return text.toString().getBytes(UTF_8);
    }

    /** Copies the log. Includes the previous file, because the current one may have just been rotated. */
    private void log(OutputStream out) throws IOException {
        Path older = services.stateDirectory().resolve("carousel.log.1");
        if (Files.exists(older)) {
            Files.copy(older, out);
        }
        Files.copy(services.stateDirectory().resolve("carousel.log"), out);
    }

    /**
     * Copies a new flight recorder dump. The dump is made in a temporary directory, because in the state directory it
     * would replace the link {@code fdata}, which may point to a crash dump.
     */
    private void flightData(OutputStream out) throws IOException {
        Path directory = Files.createTempDirectory(services.stateDirectory(), "evidence");
        try {
            // Wait uninterruptibly, or the recorder could write into the directory while it is being deleted.
            Files.copy(
                    services.use(
                            FlightRecorder.class,
                            recorder -> recorder.dump(directory)
                                    .orTimeout(10, TimeUnit.SECONDS)
                                    .join()),
                    out);
        } catch (CompletionException e) {
            throw new IOException(ConsoleException.messageOf(Objects.requireNonNullElse(e.getCause(), e)), e);
        } finally {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
    }
}
