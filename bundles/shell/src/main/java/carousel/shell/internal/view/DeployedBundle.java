package carousel.shell.internal.view;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A bundle that was copied into the node's {@code deploy} directory or otherwise installed at run time.
 *
 * @param since when it was installed or last replaced
 * @param from the location from which the framework read it
 * @param needs what its waiting components and services need, or an empty string
 */
record DeployedBundle(
        String bundle, String version, long bundleId, String bundleState, Instant since, String from, String needs) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    /** Formats the bundles as text. Returns an empty string if there are none. */
    static String text(List<DeployedBundle> bundles, ZoneId zone) {
        if (bundles.isEmpty()) {
            return "";
        }
        return bundles.stream()
                .map(bundle -> bundle.line(zone))
                .collect(Collectors.joining("\n  ", "\n\nDeployed at run time:\n  ", ""));
    }

    private String line(ZoneId zone) {
        return "%s %s (bundle %s, %s) since %s from %s%s"
                .formatted(
                        bundle,
                        version,
                        bundleId,
                        bundleState,
                        TIME.format(since.atZone(zone)),
                        from,
                        needs.isEmpty() ? "" : "\n    waiting: " + needs);
    }
}
