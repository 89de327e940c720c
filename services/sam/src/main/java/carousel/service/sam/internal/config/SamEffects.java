package carousel.service.sam.internal.config;

import static carousel.api.config.ChangeEffect.disruptive;
import static carousel.api.config.ChangeEffect.harmless;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.sam.Application;
import carousel.service.sam.internal.host.UnitChain;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Predicts which applications a new corosync.conf starts, stops or restarts, for {@code carousel cluster}. */
public final class SamEffects {
    private SamEffects() {}

    public static List<ChangeEffect> of(ClusterConfiguration running, ClusterConfiguration next) {
        SamConfiguration before = read(running);
        SamConfiguration after = read(next);
        Map<String, Application> unmatched = new LinkedHashMap<>();
        before.applications().forEach(application -> unmatched.put(application.name(), application));
        List<Integer> leaving = new ArrayList<>(
                running.nodes().stream().map(NodeConfiguration::nodeId).toList());
        leaving.removeAll(next.nodes().stream().map(NodeConfiguration::nodeId).toList());
        leaving.removeAll(running.witnessIds());

        List<ChangeEffect> effects = new ArrayList<>();
        for (Application application : after.applications()) {
            Application old = unmatched.remove(application.name());
            if (old == null) {
                // An application with rejected settings may still run with earlier ones.
                effects.add(
                        before.rejected().containsKey(application.name())
                                ? disruptive(subject(application) + " starts or restarts" + place(application))
                                : harmless(subject(application) + " starts" + place(application)));
            } else if (!old.equals(application)) {
                effects.add(disruptive(restart(old, application)));
            } else if (!leaving.isEmpty() && !old.isSingleton()) {
                // Whether a singleton moves depends on its spares, so the preview takes that from the offers.
                effects.add(disruptive(
                        subject(old) + " stops on " + NodeNames.of(running).list(leaving) + "."));
            }
        }
        List<String> blocked = before.applications().stream()
                .filter(UnitChain::isRestricted)
                .flatMap(application -> application.units().stream())
                .toList();
        if (!leaving.isEmpty() && !blocked.isEmpty()) {
            // Without the drop-in, an enabled unit would start at the next boot, and could mount a shared disk.
            effects.add(harmless("On " + NodeNames.of(running).list(leaving)
                    + ", systemd keeps skipping every start of "
                    + String.join(", ", blocked) + ", so that no second copy runs. To use a unit there again, delete"
                    + " /etc/systemd/system/UNIT.d/zz-carousel.conf and run \"systemctl daemon-reload\"."));
        }
        for (Application old : unmatched.values()) {
            effects.add(
                    after.rejected().containsKey(old.name())
                            ? disruptive(subject(old) + " keeps its old settings, and does not start after a restart"
                                    + " of its node.")
                            : disruptive(subject(old) + " stops" + (old.isSingleton() ? "." : " on every node.")));
        }
        for (String name : before.rejected().keySet()) {
            if (!after.rejected().containsKey(name)
                    && after.applications().stream()
                            .noneMatch(application -> application.name().equals(name))) {
                effects.add(disruptive("Application " + name + " stops if it still runs with earlier settings."));
            }
        }
        return effects;
    }

    private static String restart(Application old, Application now) {
        if (old.isSingleton() == now.isSingleton()) {
            return subject(now) + " restarts" + (now.isSingleton() ? " on its owner." : " on every node at once.");
        }
        return now.isSingleton()
                ? subject(old) + " stops on every node, and then starts on one as a singleton."
                : subject(old) + " is no longer a singleton. It restarts, and then runs on every node.";
    }

    private static String subject(Application application) {
        return (application.isSingleton() ? "Singleton " : "Application ") + application.name();
    }

    private static String place(Application application) {
        return application.isSingleton() ? " on one node." : " on every node.";
    }

    /** Parses the section. The stand-in for a Java command keeps every setting, so that each change shows. */
    private static SamConfiguration read(ClusterConfiguration configuration) {
        return ConfigurationSection.read(
                configuration,
                (mainClass, classPath, options) -> List.of("java", options + " " + classPath, mainClass));
    }
}
