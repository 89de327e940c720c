package carousel.shell.internal.view;

import carousel.text.Json.JsonObject;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * A bundle that was copied into the node's {@code deploy} directory or otherwise installed at run time.
 *
 * @param from the location from which the framework read it
 * @param changedAt when it was installed or last replaced
 */
record DeployedBundle(String name, String version, long id, String state, String from, Instant changedAt) {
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
                        .with("from", bundle.from))
                .toList();
    }

    /** Formats the bundles as text. Returns an empty string if there are none. */
    static String text(List<DeployedBundle> bundles, ZoneId zone) {
        if (bundles.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder("\n\nDeployed at run time:");
        for (DeployedBundle bundle : bundles) {
            text.append("\n  ")
                    .append(bundle.name)
                    .append(' ')
                    .append(bundle.version)
                    .append(" (bundle ")
                    .append(bundle.id)
                    .append(", ")
                    .append(bundle.state)
                    .append(") since ")
                    .append(TIME.format(bundle.changedAt.atZone(zone)))
                    .append(" from ")
                    .append(bundle.from);
        }
        return text.toString();
    }
}
