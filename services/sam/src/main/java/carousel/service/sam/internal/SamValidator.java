package carousel.service.sam.internal;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.api.sam.Application;
import carousel.service.sam.internal.config.ConfigurationSection;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.host.HostRequirements;
import carousel.service.sam.internal.host.UnitHazards;
import carousel.service.sam.internal.singleton.RestoredState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Validates the section {@code sam} for {@code carousel check} and {@code carousel cluster apply}. */
public final class SamValidator implements SectionValidator {
    /** Returns the misspelt keys, and the invalid ones of a restore. Both prevent the start of applications. */
    @Override
    public List<String> errors(ClusterConfiguration configuration) {
        List<String> errors = new ArrayList<>(messages(ConfigurationSection.misspelt(configuration)));
        errors.addAll(RestoredState.of(configuration.keys()).errors());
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

    @Override
    public List<String> warningsOfHost(ClusterConfiguration configuration) {
        try {
            return UnitHazards.of(
                            read(configuration).applications(), ConfigurationSection.withoutSingletonKey(configuration))
                    .stream()
                    .map(problem -> "sam: " + problem.message() + " " + problem.advice())
                    .toList();
        } catch (IOException e) {
            return List.of("sam: the units of the applications cannot be checked: " + e.getMessage());
        }
    }

    /** Leaves out the units that already run on all nodes, because the separate disks of cloned hosts have one UUID. */
    @Override
    public Map<String, String> newExclusiveResources(ClusterConfiguration running, ClusterConfiguration next) {
        List<String> everywhere = read(running).applications().stream()
                .filter(application -> !application.isSingleton())
                .map(Application::unit)
                .toList();
        Set<String> undecided = ConfigurationSection.withoutSingletonKey(next);
        Map<String, String> resources = new TreeMap<>();
        try {
            for (Application application : read(next).applications()) {
                if (undecided.contains(application.name()) && !everywhere.contains(application.unit())) {
                    resources.putAll(UnitHazards.fileSystems(application));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return resources;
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
