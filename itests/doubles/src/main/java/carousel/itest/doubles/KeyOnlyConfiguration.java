package carousel.itest.doubles;

import carousel.api.config.AccessRules;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.LoggingConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.config.SystemConfiguration;
import carousel.api.knet.KnetSettings;
import carousel.api.totem.TotemSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Configurations for those who look at nothing but keys. */
public final class KeyOnlyConfiguration {
    private KeyOnlyConfiguration() {}

    /** One that was read from this file. */
    public static ClusterConfiguration of(Path file, Map<String, String> keys) {
        return of(file, keys, List.of());
    }

    /** The same with nodes, the first of which is this one. */
    public static ClusterConfiguration of(Path file, Map<String, String> keys, List<NodeConfiguration> nodes) {
        return new ClusterConfiguration(
                file,
                new TreeMap<>(keys),
                new TreeMap<>(),
                "keys",
                TotemSettings.defaults(1, 1000),
                KnetSettings.defaults(1),
                new TreeMap<>(),
                nodes,
                0,
                Path.of("state"),
                SystemConfiguration.defaults(),
                LoggingConfiguration.defaults(),
                QuorumConfiguration.none(),
                AccessRules.rootOnly(),
                List.of());
    }

    /** What a reload of the file changes. */
    public static ReloadPlan reload(ClusterConfiguration running, ClusterConfiguration next) {
        return new ReloadPlan(
                running, next, new TreeMap<>(), List.of(), List.of(), List.of(), List.of(), new TreeSet<>());
    }
}
