package carousel.metrics.internal;

import carousel.itest.reference.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Generates the tables of the metric reference. It is in the bundle's package to read the definitions. */
public final class MetricsPage {
    private static final String HEADER = "| Metric | Meaning |\n|---|---|\n";

    private record Section(String name, String prefixPattern) {}

    private static final List<Section> SECTIONS = List.of(
            new Section("quorum", "corosync_(quor|member|node|votequorum)"),
            new Section("problems", "carousel_(problem|certificate)"),
            new Section("faults", "carousel_(fault|link|fast|failover|token)"),
            new Section("ring", "corosync_totem"),
            new Section("links", "corosync_knet"),
            new Section("clients", "corosync_(ipc|service)|carousel_sam"),
            new Section("satellites", "carousel_(satellite|parent)"),
            new Section("balancer", "carousel_maglev"),
            new Section("process", "process|jvm"),
            new Section("clusterlabs", "ha_cluster"));

    private MetricsPage() {}

    /** Returns the page with the current definitions. */
    public static Page generate(Path root) throws IOException {
        Map<String, String> tables = new HashMap<>();
        for (Metric metric : Metric.all()) {
            tables.compute(section(metric), (name, table) -> (table == null ? HEADER : table) + row(metric));
        }
        return Page.read(root, "docs/reference/metrics.md").with(tables);
    }

    private static String section(Metric metric) {
        return SECTIONS.stream()
                .filter(section -> metric.name().matches("(" + section.prefixPattern() + ").*"))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("MetricsPage has no section for " + metric.name()))
                .name();
    }

    private static String row(Metric metric) {
        String labels = metric.labelNames().isEmpty() ? "" : "{" + String.join(",", metric.labelNames()) + "}";
        String suffix = metric.kind() == MetricRule.Kind.COUNTER ? "_total" : "";
        return "| `" + metric.name() + suffix + labels + "` | " + metric.help() + " |\n";
    }
}
