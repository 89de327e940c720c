package carousel.service.sam.internal;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.api.sam.Application;
import carousel.service.sam.internal.config.ConfigurationSection;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.config.SamEffects;
import carousel.service.sam.internal.host.HostRequirements;
import carousel.service.sam.internal.host.UnitSafety;
import carousel.service.sam.internal.singleton.placement.RestoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Validates the section {@code sam} for {@code carousel check} and {@code carousel cluster apply}. */
public final class SamValidator implements SectionValidator {
    /** Returns the misspelt keys, the invalid ones of a restore, and the dangerous units. All prevent a start. */
    @Override
    public List<String> errors(ClusterConfiguration configuration) {
        List<String> errors = new ArrayList<>(messages(ConfigurationSection.misspelt(configuration)));
        errors.addAll(RestoredState.of(configuration.keys()).errors());
        errors.addAll(messages(dangers(configuration)));
        return errors;
    }

    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        Map<String, String> others = new TreeMap<>(read(configuration).rejected());
        others.keySet().removeAll(ConfigurationSection.misspelt(configuration).keySet());
        return messages(others);
    }

    /** Returns the applications with valid settings for which this host lacks something, such as a program or a user. */
    @Override
    public Map<String, String> rejectedByHost(ClusterConfiguration configuration) {
        Map<String, String> reasons = new TreeMap<>();
        for (Application application : read(configuration).applications()) {
            String problem = HostRequirements.problem(application);
            if (problem != null) {
                reasons.put("application " + application.name(), problem);
            }
        }
        return reasons;
    }

    private static Map<String, String> dangers(ClusterConfiguration configuration) {
        Map<String, String> reasons = new TreeMap<>();
        boolean hasWatchdog = ConfigurationSection.hasWatchdog(configuration.keys());
        for (Application application : read(configuration).applications()) {
            try {
                UnitSafety.problem(application, hasWatchdog, SamComponent.RUNTIME_DIRECTORY)
                        .ifPresent(reason -> reasons.put(application.name(), reason));
            } catch (IOException e) {
                reasons.put(application.name(), "its units cannot be checked: " + e.getMessage());
            }
        }
        return reasons;
    }

    @Override
    public List<ChangeEffect> effects(ClusterConfiguration running, ClusterConfiguration next) {
        return SamEffects.of(running, next);
    }

    private static List<String> messages(Map<String, String> reasons) {
        return reasons.entrySet().stream()
                .map(entry -> "sam: the application " + entry.getKey() + " is not started: " + entry.getValue())
                .toList();
    }

    private static SamConfiguration read(ClusterConfiguration configuration) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return ConfigurationSection.read(configuration, (mainClass, classPath, options) -> List.of(java, mainClass));
    }
}
