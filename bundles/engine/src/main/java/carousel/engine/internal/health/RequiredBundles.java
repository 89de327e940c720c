package carousel.engine.internal.health;

import static carousel.api.internal.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.internal.diagnosis.Problem.Severity.WARNING;

import carousel.api.internal.diagnosis.Problem;
import carousel.engine.internal.health.NodeServices.BundleState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * Finds the bundles that this node needs and that do not run. Such a bundle cannot report that itself, so this class
 * knows which section of corosync.conf needs which bundle.
 *
 * @param keys those of corosync.conf
 */
record RequiredBundles(NodeServices services, SortedMap<String, String> keys) {
    static final String QUORUM = "carousel.service.quorum";

    /** The bundles that serve the clients of every node that has them. */
    private static final List<String> FOR_CLIENTS =
            List.of("carousel.ipc", "carousel.service.cfg", "carousel.service.cmap", "carousel.service.cpg");

    /** The bundles without which a node would miss deployments or send no notifications. */
    private static final List<String> FOR_OPERATION = List.of(
            "carousel.administration",
            "carousel.deployment",
            "org.apache.felix.fileinstall",
            "carousel.service.notify");

    /** The bundles without which no command reaches the node. */
    private static final List<String> FOR_COMMANDS = List.of("carousel.shell", "org.apache.felix.gogo.runtime");

    /** Returns whether a ring's file lists a satellite, so that some member must be a parent. */
    boolean needsParent() {
        return !section("nodelist.").isEmpty()
                && section("satellites.").keySet().stream().anyMatch(key -> key.endsWith(".nodeid"));
    }

    /** @param serving the bundles that have registered their service */
    List<Problem> ofSections(Set<String> serving) {
        List<Problem> problems = new ArrayList<>();
        require("quorum.provider", QUORUM, serving, problems);
        require("sam.", "carousel.service.sam", serving, problems);
        require("maglev.", "carousel.service.maglev", serving, problems);
        requireIfInstalled("nozzle.", "carousel.service.nozzle", problems);
        requireIfInstalled("resources.", "carousel.service.mon", problems);
        requireIfInstalled("satellites.", "carousel.service.satellite", problems);
        return problems;
    }

    /** Returns a problem for each stopped bundle that a node needs whatever its file contains. */
    List<Problem> stopped() {
        List<Problem> problems = new ArrayList<>();
        addStopped(FOR_CLIENTS, CRITICAL, problems);
        addStopped(FOR_OPERATION, WARNING, problems);
        addStopped(FOR_COMMANDS, WARNING, problems);
        return problems;
    }

    private void addStopped(List<String> bundles, Problem.Severity severity, List<Problem> problems) {
        for (String bundle : bundles) {
            if (services.stateOf(bundle) == BundleState.STOPPED) {
                problems.add(new Problem(
                        severity,
                        "bundle_down",
                        bundle,
                        "The bundle " + bundle + " is not running.",
                        FOR_COMMANDS.contains(bundle)
                                ? "No command reaches that node. Start the bundle in the console, or restart the node."
                                : "Run \"carousel bundle:start " + bundle + "\" there."));
            }
        }
    }

    private SortedMap<String, String> section(String prefix) {
        return keys.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    private void requireIfInstalled(String prefix, String bundle, List<Problem> problems) {
        if (services.stateOf(bundle) == BundleState.STOPPED) {
            require(prefix, bundle, Set.of(), problems);
        }
    }

    private void require(String prefix, String bundle, Set<String> serving, List<Problem> problems) {
        if (serving.contains(bundle) || section(prefix).isEmpty()) {
            return;
        }
        BundleState state = services.stateOf(bundle);
        problems.add(new Problem(
                state == BundleState.ABSENT ? WARNING : CRITICAL,
                "bundle_down",
                bundle,
                "The section " + prefix.substring(0, prefix.indexOf('.')) + " needs the bundle " + bundle
                        + ", which is not " + (state == BundleState.ABSENT ? "installed." : "running."),
                switch (state) {
                    case ABSENT -> "Deploy it, or install the distribution full.";
                    case STOPPED -> "Run \"carousel bundle:start " + bundle + "\" there.";
                    case PENDING, ACTIVE -> "\"carousel bundle:diag " + bundle + "\" there shows why.";
                }));
    }
}
