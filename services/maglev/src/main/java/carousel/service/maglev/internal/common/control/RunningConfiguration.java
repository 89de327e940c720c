package carousel.service.maglev.internal.common.control;

import carousel.service.maglev.internal.common.config.Capacity;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration that this node runs. It is the agreed one, unless that exceeds the node's {@link Capacity}. The
 * node still replicates and stores all agreed keys then. Use only on the event loop.
 */
final class RunningConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private final Capacity capacity;
    private @Nullable MaglevSettings agreed;
    private MaglevSettings running;
    private String problem = "";
    private boolean hasAgreedPools = true;

    /** {@code file} has the keys of corosync.conf, which count as the previous state of a node that has just started. */
    RunningConfiguration(Capacity capacity, SortedMap<String, String> file) {
        this.capacity = capacity;
        MaglevSettings empty = ConfigurationParser.tryParse(new TreeMap<>()).orElseThrow();
        running = capacity.closestFit(ConfigurationParser.tryParse(file).orElse(empty), empty);
    }

    /** Records the agreed configuration, and returns the one to run. */
    MaglevSettings follow(MaglevSettings next) {
        if (next.equals(agreed)) {
            return running;
        }
        agreed = next;
        running = capacity.closestFit(next, running);
        hasAgreedPools = running.pools().equals(next.pools());
        String before = problem;
        String consequence = hasAgreedPools && running.connections() != next.connections()
                ? " Until then, this node's flow table has " + running.connections() + " entries."
                : running.addresses().isEmpty() && !next.addresses().isEmpty()
                        ? " Until then, this node serves no virtual address."
                        : " Until then, this node keeps its previous configuration.";
        problem = capacity.excess(next).map(excess -> excess + consequence).orElse("");
        if (!problem.isEmpty() && !problem.equals(before)) {
            LOG.error("{}", problem);
        }
        return running;
    }

    MaglevSettings settings() {
        return running;
    }

    /** Returns whether the node checks the same backends as the others. */
    boolean hasAgreedPools() {
        return hasAgreedPools;
    }

    /** Returns why the node does not run the agreed configuration, or an empty string if it does. */
    String problem() {
        return problem;
    }
}
