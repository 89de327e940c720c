package carousel.service.sam.internal.report;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.sam.ApplicationStatus;
import carousel.service.sam.internal.config.ApplicationKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Publishes the statistics of supervised applications under {@code stats.sam.NAME.*}. */
public final class SamStatistics implements StatisticsSource {
    private static final String PREFIX = "stats.sam.";

    private final Supplier<CompletableFuture<List<ApplicationStatus>>> applications;

    public SamStatistics(Supplier<CompletableFuture<List<ApplicationStatus>>> applications) {
        this.applications = applications;
    }

    @Override
    public String prefix() {
        return PREFIX;
    }

    @Override
    public CompletionStage<Map<String, CmapValue>> read() {
        return applications.get().thenApply(SamStatistics::values);
    }

    private static Map<String, CmapValue> values(List<ApplicationStatus> applications) {
        Map<String, CmapValue> values = new HashMap<>();
        for (ApplicationStatus application : applications) {
            if (!ApplicationKeys.isName(application.name())) {
                continue; // an invalid application name cannot be used in a cmap key
            }
            String prefix = PREFIX + application.name() + ".";
            values.put(
                    prefix + "state",
                    CmapValue.of(application.displayedState().name().toLowerCase(Locale.ROOT)));
            values.put(prefix + "instance", CmapValue.unsigned32(application.instance()));
            values.put(prefix + "restarts", CmapValue.unsigned64(application.restarts()));
        }
        return values;
    }

    /** Does nothing: instance numbers and restart counts cannot be reset. */
    @Override
    public CompletionStage<Void> clear() {
        return CompletableFuture.completedFuture(null);
    }
}
