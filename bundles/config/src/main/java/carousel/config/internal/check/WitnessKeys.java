package carousel.config.internal.check;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.Problems;
import carousel.config.internal.keys.NodeKeys;
import carousel.text.value.Booleans;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Applies the key {@code witness} of the nodelist. */
public final class WitnessKeys {
    /** A witness drops these sections here, so that no service, validator or health check needs a special case. */
    private static final List<String> SERVICE_SECTIONS = List.of("sam.", "maglev.", "nozzle.", "resources.");

    private WitnessKeys() {}

    /** Returns whether a key of the file differs from the running configuration only because of {@link #apply}. */
    public static boolean isIgnored(String key, @Nullable String text, ClusterConfiguration running) {
        if (key.endsWith("." + NodeKeys.WITNESS.name()) && text != null) {
            return Booleans.parse(text.strip())
                    .equals(Booleans.parse(running.keys().getOrDefault(key, "")));
        }
        return SERVICE_SECTIONS.stream().anyMatch(key::startsWith) && running.isWitness();
    }

    /** Rewrites each value as yes or no, and removes the services' sections if the local node is a witness. */
    static void apply(ConfigurationKeys keys, List<NodeEntry> nodes, @Nullable NodeEntry local, Problems problems) {
        for (NodeEntry node : nodes) {
            String key = "nodelist.node." + node.position() + "." + NodeKeys.WITNESS.name();
            String text = keys.text(key);
            if (text == null) {
                continue;
            }
            Optional<Boolean> isWitness = Booleans.parse(text.strip());
            if (isWitness.isEmpty()) {
                problems.plain(
                        "The key witness of node " + node.displayName() + " is \"" + text + "\"; expected yes or no");
                continue;
            }
            keys.replace(key, CmapValue.of(isWitness.get() ? "yes" : "no"));
            if (isWitness.get() && node.equals(local)) {
                SERVICE_SECTIONS.forEach(section ->
                        List.copyOf(keys.withPrefix(section).keySet()).forEach(keys::remove));
            }
        }
    }
}
