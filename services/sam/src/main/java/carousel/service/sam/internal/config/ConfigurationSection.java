package carousel.service.sam.internal.config;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.sam.Application;
import carousel.service.sam.internal.config.ApplicationKeys.JavaCommand;
import carousel.service.sam.internal.host.UnitChain;
import carousel.text.value.Booleans;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Parses the {@code sam} section of corosync.conf. The keys of its applications are numbered in file order: {@code
 * sam.application.0.*} and so on.
 */
public final class ConfigurationSection {
    private static final String PREFIX = "sam.application.";
    private static final String WATCHDOG_DEVICE = "resources.watchdog_device";

    private ConfigurationSection() {}

    public static SamConfiguration read(ClusterConfiguration configuration, JavaCommand java) {
        boolean hasQuorum = configuration.quorum().provider() != QuorumConfiguration.Provider.NONE;
        return read(configuration.keys(), hasQuorum, java);
    }

    /** Parses the keys. {@code hasQuorum} is whether a quorum provider is configured. */
    static SamConfiguration read(SortedMap<String, String> all, boolean hasQuorum, JavaCommand java) {
        List<Application> applications = new ArrayList<>();
        SortedMap<String, String> rejected = new TreeMap<>();
        Set<String> names = new HashSet<>();
        Set<String> units = new HashSet<>();
        sections(all).forEach((number, keys) -> {
            String name = name(number, keys);
            try {
                Application application = ApplicationKeys.parse(keys, java);
                if (!names.add(name)) {
                    throw new IllegalArgumentException("another application has the same name");
                }
                if ((application.needsQuorum() || application.isSingleton()) && !hasQuorum) {
                    throw new IllegalArgumentException(
                            "it requires quorum, but no quorum provider is configured; set quorum.provider to corosync_votequorum");
                }
                if (application.isSingleton() && startsSystemService(application.command())) {
                    throw new IllegalArgumentException("its command starts a system service, which would keep running"
                            + " after the singleton has moved; name that service with the key unit instead");
                }
                if (!application.units().stream().allMatch(units::add)) {
                    throw new IllegalArgumentException("another application has the same unit");
                }
                if (UnitChain.listed(application).requiresWatchdog(application) && !hasWatchdog(all)) {
                    throw new IllegalArgumentException("it lists a mount, which needs a watchdog that resets a node"
                            + " that cannot unmount; set " + WATCHDOG_DEVICE
                            + ", or accept the risk with mount_without_watchdog: yes");
                }
                applications.add(application);
            } catch (IllegalArgumentException e) {
                rejected.putIfAbsent(name, String.valueOf(e.getMessage()));
            }
        });
        applications.removeIf(application -> rejected.containsKey(application.name()));
        return new SamConfiguration(applications, rejected);
    }

    private static boolean startsSystemService(List<String> command) {
        return !command.isEmpty()
                && command.get(0).matches("(.*/)?(systemctl|service|invoke-rc\\.d)|/etc/(rc\\.d/)?init\\.d/.*")
                && (command.contains("start") || command.contains("restart"));
    }

    private static String name(int number, Map<String, String> keys) {
        // With its intended name, a running application counts as rejected and not as removed.
        return keys.getOrDefault("name", MisspeltKeys.nameIn(keys).orElse("number " + (number + 1)));
    }

    /** Returns the error of each application that has a misspelt key, by name. */
    public static SortedMap<String, String> misspelt(ClusterConfiguration configuration) {
        SortedMap<String, String> errors = new TreeMap<>();
        sections(configuration.keys()).forEach((number, keys) -> {
            try {
                MisspeltKeys.reject(keys.keySet());
            } catch (IllegalArgumentException e) {
                errors.putIfAbsent(name(number, keys), String.valueOf(e.getMessage()));
            }
        });
        return errors;
    }

    /** Returns whether the keys of corosync.conf name a watchdog device. */
    public static boolean hasWatchdog(Map<String, String> all) {
        return !all.getOrDefault(WATCHDOG_DEVICE, "").matches("|off");
    }

    /** Returns whether any application is meant to be a singleton, even if its settings are rejected. */
    public static boolean requestsSingleton(ClusterConfiguration configuration) {
        return sections(configuration.keys()).values().stream()
                .anyMatch(keys ->
                        Booleans.parse(keys.getOrDefault("singleton", "no")).orElse(true));
    }

    private static SortedMap<Integer, Map<String, String>> sections(SortedMap<String, String> keys) {
        SortedMap<Integer, Map<String, String>> sections = new TreeMap<>();
        keys.subMap(PREFIX, PREFIX + Character.MAX_VALUE).forEach((key, value) -> {
            String[] parts = key.substring(PREFIX.length()).split("\\.", 2);
            if (parts.length == 2 && parts[0].matches("[0-9]{1,6}")) {
                sections.computeIfAbsent(Integer.valueOf(parts[0]), number -> new HashMap<>())
                        .put(parts[1], value);
            }
        });
        return sections;
    }
}
