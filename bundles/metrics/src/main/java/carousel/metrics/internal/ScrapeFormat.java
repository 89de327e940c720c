package carousel.metrics.internal;

import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.util.List;
import java.util.Optional;

/**
 * The formats that the node serves. Both versions of a format are the same text, because all metric names are ASCII.
 * Protobuf is missing, because its library would add 2 MB.
 */
enum ScrapeFormat {
    TEXT_0_0_4("text", "plain", "0.0.4"),
    TEXT_1_0_0("text", "plain", "1.0.0"),
    OPEN_METRICS_1_0_0("application", "openmetrics-text", "1.0.0"),
    OPEN_METRICS_0_0_1("application", "openmetrics-text", "0.0.1");

    private static final int NO_MATCH = -1;

    private final String type;
    private final String subtype;
    private final String version;

    ScrapeFormat(String type, String subtype, String version) {
        this.type = type;
        this.subtype = subtype;
        this.version = version;
    }

    /**
     * Returns the format with the highest weight in {@code Accept}, or nothing if the header accepts none. Among equal
     * weights, the earlier entry of the header wins, and then the earlier constant.
     */
    static Optional<ScrapeFormat> choose(List<Preference> accepted) {
        if (accepted.isEmpty()) {
            return Optional.of(TEXT_0_0_4);
        }
        ScrapeFormat best = null;
        double bestQuality = 0;
        for (Preference entry : accepted) {
            for (ScrapeFormat format : values()) {
                if (entry.quality() > bestQuality && format.isRatedBy(entry, accepted)) {
                    best = format;
                    bestQuality = entry.quality();
                }
            }
        }
        return Optional.ofNullable(best);
    }

    /** Only the most specific entry counts, so that "text/plain;q=0" overrides a wildcard. */
    private boolean isRatedBy(Preference entry, List<Preference> accepted) {
        int specificity = specificity(entry);
        return specificity != NO_MATCH && accepted.stream().noneMatch(other -> specificity(other) > specificity);
    }

    private int specificity(Preference entry) {
        if (!entry.version().isEmpty()) {
            return entry.name().equals(mediaType()) && entry.version().equals(version) ? 3 : NO_MATCH;
        }
        return List.of("*/*", type + "/*", mediaType()).indexOf(entry.name());
    }

    private String mediaType() {
        return type + "/" + subtype;
    }

    String contentType() {
        return mediaType() + "; version=" + version + "; charset=utf-8";
    }

    ExpositionFormatWriter writer() {
        return switch (this) {
            case TEXT_0_0_4, TEXT_1_0_0 -> PrometheusTextFormatWriter.create();
            case OPEN_METRICS_1_0_0, OPEN_METRICS_0_0_1 -> OpenMetricsTextFormatWriter.create();
        };
    }
}
