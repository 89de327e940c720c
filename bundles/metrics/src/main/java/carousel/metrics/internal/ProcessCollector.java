package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.point;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reports the resources of the node's process under Prometheus' usual names. It reads /proc, and does not load JMX. */
final class ProcessCollector implements MultiCollector {
    private static final Metric HEAP_USED =
            Metric.gauge("jvm_memory_used_bytes", "Used heap, including garbage", "area");
    private static final Metric HEAP_MAX = Metric.gauge("jvm_memory_max_bytes", "Limit of the heap", "area");
    private static final Metric RESIDENT = Metric.gauge("process_resident_memory_bytes", "Resident memory");
    private static final Metric OPEN_FILES = Metric.gauge("process_open_fds", "Open file descriptors");
    private static final Metric MAX_FILES = Metric.gauge("process_max_fds", "Limit of open file descriptors");
    private static final Metric THREADS = Metric.gauge("process_threads", "Threads, including those of the JVM");
    private static final Metric START =
            Metric.gauge("process_start_time_seconds", "Start of the process, in Unix time");

    static final List<Metric> METRICS = List.of(HEAP_USED, HEAP_MAX, RESIDENT, OPEN_FILES, MAX_FILES, THREADS, START);

    /** Read once, because the JDK derives it from the boot time, which moves when the clock is set. */
    private final Optional<Instant> start = ProcessHandle.current().info().startInstant();

    @Override
    public MetricSnapshots collect() {
        MetricSnapshots.Builder snapshots = MetricSnapshots.builder();
        Runtime runtime = Runtime.getRuntime();
        add(snapshots, HEAP_USED, runtime.totalMemory() - runtime.freeMemory(), "heap");
        add(snapshots, HEAP_MAX, runtime.maxMemory(), "heap");
        String status = read("status");
        number(status, "VmRSS:").ifPresent(kibibytes -> add(snapshots, RESIDENT, kibibytes * 1024));
        number(status, "Threads:").ifPresent(count -> add(snapshots, THREADS, count));
        number(read("limits"), "Max open files").ifPresent(limit -> add(snapshots, MAX_FILES, limit));
        String[] descriptors = new File("/proc/self/fd").list();
        if (descriptors != null) {
            add(snapshots, OPEN_FILES, descriptors.length);
        }
        start.ifPresent(time -> add(snapshots, START, time.getEpochSecond()));
        return snapshots.build();
    }

    private static void add(MetricSnapshots.Builder snapshots, Metric metric, long value, String... labels) {
        snapshots.metricSnapshot(
                metric.newGauge().dataPoint(point(metric.labels(labels), value)).build());
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of("/proc/self", file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // the scrape lacks these metrics, for example at the limit of descriptors
        }
    }

    private static Optional<Long> number(String text, String label) {
        Matcher matcher =
                Pattern.compile("(?m)^" + label + "\\s+(\\d{1,18})\\b").matcher(text);
        return matcher.find() ? Optional.of(Long.parseLong(matcher.group(1))) : Optional.empty();
    }
}
