package carousel.console.internal.incident;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.node.RingDatagram;
import carousel.api.os.FileErrors;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.JsonBytes;
import carousel.console.internal.view.ConsoleReport;
import carousel.console.internal.view.Timeline;
import carousel.text.Printable;
import carousel.text.json.Json;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Combines the {@link NodeDiagnostics} of all nodes into one archive, with charts of recent membership changes. */
public final class IncidentArchive {
    private static final int MAX_PART_BYTES = 16 << 20;
    private static final int MAX_TEXT_BYTES = 2 << 20;
    private static final int MAX_FILES = 32;
    private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]*");

    /** Fetches a chunk of a node's diagnostics. */
    public interface Source {
        byte[] chunk(int nodeId, int offset);
    }

    record Chart(String title, String svg) {}

    /**
     * The contents of an archive.
     *
     * @param missing a message for each node or file that could not be collected
     * @param charts newest first
     */
    public record Summary(List<String> nodes, List<String> missing, List<Chart> charts) {
        /** Returns the summary as JSON, with the path of the archive. */
        public String json(Path file) {
            record Title(String file, String title) {}
            record Archive(String file, List<String> nodes, List<String> missing, List<Title> charts) {}
            List<Title> titles = IntStream.range(0, charts.size())
                    .mapToObj(i -> new Title(chartName(i), charts.get(i).title()))
                    .toList();
            return Json.text(new Archive(file.toString(), nodes, missing, titles));
        }

        public String text() {
            StringBuilder text = new StringBuilder("Nodes: " + String.join(", ", nodes) + "\n");
            missing.forEach(what -> text.append("Missing: " + what + "\n"));
            for (int i = 0; i < charts.size(); i++) {
                text.append(chartName(i) + ": " + charts.get(i).title() + "\n");
            }
            return Printable.maskedExcept(text.toString(), "\n");
        }
    }

    private final Source source;
    private final ZipOutputStream archive;
    private final List<String> missing = new ArrayList<>();
    private final Map<Integer, List<RingDatagram>> datagrams = new TreeMap<>();
    private final Map<Integer, List<Timeline.Event>> events = new TreeMap<>();

    private IncidentArchive(Source source, ZipOutputStream archive) {
        this.source = source;
        this.archive = archive;
    }

    /** Collects the archive and writes it atomically. Only its owner can read the file. */
    public static Summary collect(SortedMap<Integer, String> names, Source source, Path file) {
        Path target = file.toAbsolutePath();
        try {
            Path unfinished = Files.createTempFile(target.resolveSibling("."), ".incident", "");
            try {
                Summary summary;
                try (OutputStream out = Files.newOutputStream(unfinished);
                        ZipOutputStream archive = new ZipOutputStream(new BufferedOutputStream(out))) {
                    summary = new IncidentArchive(source, archive).write(names);
                }
                Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
                return summary;
            } finally {
                Files.deleteIfExists(unfinished);
            }
        } catch (IOException e) {
            throw new ConsoleException("Cannot write " + target + ": " + FileErrors.reason(e));
        }
    }

    private Summary write(SortedMap<Integer, String> names) throws IOException {
        List<String> collected = new ArrayList<>();
        for (Map.Entry<Integer, String> node : names.entrySet()) {
            try {
                unpack(node.getKey(), node.getValue(), fetch(node.getKey()));
                collected.add(node.getValue());
            } catch (ConsoleException | ZipException | EOFException e) {
                missing.add(node.getValue() + ": " + e.getMessage());
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new ConsoleException("Interrupted.");
            }
        }
        List<Chart> charts = new ArrayList<>();
        for (RingChange change : RingChange.find(datagrams, events)) {
            Chart chart = new Chart(change.title(), SequenceChart.draw(change, names));
            add(chartName(charts.size()), chart.svg());
            charts.add(chart);
        }
        Summary summary = new Summary(collected, missing, charts);
        add("timeline.txt", timeline(names));
        add("summary.txt", summary.text());
        return summary;
    }

    private static String chartName(int index) {
        return "change-" + (index + 1) + ".svg";
    }

    private byte[] fetch(int nodeId) {
        ByteArrayOutputStream part = new ByteArrayOutputStream();
        while (part.size() < MAX_PART_BYTES) {
            byte[] chunk = source.chunk(nodeId, part.size());
            part.writeBytes(chunk);
            if (chunk.length < NodeDiagnostics.CHUNK_BYTES) {
                return part.toByteArray();
            }
        }
        throw new ConsoleException("The node's diagnostics exceed the limit of " + MAX_PART_BYTES + " bytes.");
    }

    private void unpack(int nodeId, String nodeName, byte[] part) throws IOException {
        SecretFilter secrets = new SecretFilter(); // does not rely on the other node's filter
        try (ZipInputStream files = new ZipInputStream(new ByteArrayInputStream(part))) {
            ZipEntry file;
            for (int count = 0; (file = files.getNextEntry()) != null; count++) {
                if (count == MAX_FILES || !FILE_NAME.matcher(file.getName()).matches()) {
                    throw new ConsoleException("The node sent too many files or an invalid file name.");
                }
                archive.putNextEntry(new ZipEntry("node" + Integer.toUnsignedString(nodeId) + "/" + file.getName()));
                byte[] content = secrets.removeFrom(file.getName(), files.readNBytes(MAX_PART_BYTES));
                archive.write(content);
                if (content.length > 0) {
                    read(
                            nodeId,
                            nodeName,
                            file.getName(),
                            Arrays.copyOf(content, Math.min(content.length, MAX_TEXT_BYTES)));
                }
            }
        }
    }

    private void read(int nodeId, String nodeName, String file, byte[] content) {
        switch (file) {
            case NodeDiagnostics.DATAGRAMS ->
                datagrams.put(nodeId, List.of(JsonBytes.readComplete(content, RingDatagram[].class)));
            case NodeDiagnostics.DETAILS ->
                events.put(
                        nodeId,
                        JsonBytes.read(content, ConsoleReport.Details.class).events());
            case NodeDiagnostics.MISSING ->
                new String(content, UTF_8).lines().forEach(line -> missing.add(nodeName + ": " + line));
            default -> {}
        }
    }

    private String timeline(Map<Integer, String> names) {
        List<String> lines = new ArrayList<>();
        events.forEach((id, nodeEvents) ->
                nodeEvents.forEach(event -> lines.add(RingChange.TIME.format(Instant.ofEpochMilli(event.epochMillis()))
                        + "  " + names.get(id) + "  " + event.text())));
        return lines.stream()
                .sorted()
                .map(line -> Printable.masked(line) + "\n")
                .collect(Collectors.joining());
    }

    private void add(String name, String text) throws IOException {
        archive.putNextEntry(new ZipEntry(name));
        archive.write(text.getBytes(UTF_8));
    }
}
