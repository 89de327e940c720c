package carousel.service.mon.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Validates the section {@code resources} for {@code carousel check}. */
public final class ResourcesValidator implements SectionValidator {
    private static final List<String> RESOURCES = List.of("memory_used", "load_15min");
    private static final List<String> RECOVERIES = List.of("watchdog", "quit", "reboot", "shutdown", "none");

    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        Map<String, String> keys = configuration.keys();
        Map<String, CmapValue> values = configuration.map();
        List<String> problems = new ArrayList<>();
        String timeoutProblem = WatchdogSettings.timeoutProblem(values.get(WatchdogSettings.TIMEOUT));
        if (timeoutProblem != null) {
            problems.add(timeoutProblem);
        }
        for (String resource : RESOURCES) {
            String prefix = MonitoredResource.PREFIX + resource + ".";
            String max = keys.get(prefix + "max");
            if (max != null && MonitoredResource.limit(CmapValue.of(max)) == null) {
                problems.add(prefix + "max is " + max + ", expected a number; the resource is not monitored.");
            }
            if (values.get(prefix + "poll_period") instanceof CmapValue.IntegerValue period
                    && !MonitoredResource.isValidPeriod(period.number())) {
                problems.add(prefix + "poll_period is " + period.number() + ", expected "
                        + MonitoredResource.MIN_PERIOD_MILLIS + " to " + MonitoredResource.MAX_PERIOD_MILLIS
                        + " ms; the default is used.");
            }
            validateRecovery(prefix, keys, problems);
        }
        return problems;
    }

    private static void validateRecovery(String prefix, Map<String, String> keys, List<String> problems) {
        String recovery = keys.getOrDefault(prefix + "recovery", "none");
        String setting = prefix + "recovery is " + recovery;
        if (!RECOVERIES.contains(recovery)) {
            problems.add(
                    setting + ", expected one of " + String.join(", ", RECOVERIES) + "; a failure is only logged.");
        } else if (!recovery.equals("none") && !keys.containsKey(prefix + "max")) {
            problems.add(setting + ", but the resource cannot fail without " + prefix + "max.");
        } else if (WatchdogService.stopsKeepalives(recovery)
                && !WatchdogSettings.isDevice(keys.getOrDefault(WatchdogSettings.DEVICE, ""))) {
            problems.add(setting + ", which has no effect without " + WatchdogSettings.DEVICE + ".");
        }
    }
}
