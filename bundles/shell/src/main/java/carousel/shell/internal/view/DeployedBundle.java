package carousel.shell.internal.view;

import carousel.text.Json.JsonObject;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A bundle that was copied into the node's {@code deploy} directory or otherwise installed at run time.
 *
 * @param from the location from which the framework read it
 * @param changedAt when it was installed or last replaced
 * @param needs what its waiting components and services need, or an empty string
 */
record DeployedBundle(
        String name, String version, long id, String state, String from, Instant changedAt, String needs) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    /** Formats the bundles as JSON. Times are ISO 8601 in UTC. */
    static List<JsonObject> json(List<DeployedBundle> bundles) {
        return bundles.stream()
                .map(bundle -> new JsonObject()
                        .with("bundle", bundle.name)
                        .with("version", bundle.version)
                        .with("bundle_id", bundle.id)
                        .with("bundle_state", bundle.state)
                        .with("since", bundle.changedAt.toString())
                        .with("from", bundle.from)
                        .with("needs", bundle.needs))
                .toList();
    }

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
                        name,
                        version,
                        id,
                        state,
                        TIME.format(changedAt.atZone(zone)),
                        from,
                        needs.isEmpty() ? "" : "\n    waiting: " + needs);
    }
}
