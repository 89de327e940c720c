package carousel.engine.internal.health;

import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Merges the reports of all nodes. A problem that several nodes have appears once, with all their names. */
final class ProblemList {
    static final String ADDRESS_DOWN = "address_down";

    private final NodeNames names;
    private final Map<Integer, NodeHealth> reports = new LinkedHashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    private ProblemList(NodeNames names) {
        this.names = names;
    }

    /**
     * Returns the merged list.
     *
     * @param expected the members of the ring, or none if the nodes exchange no reports
     */
    static List<Problem> of(
            NodeNames names, int localId, NodeHealth local, HealthGroup.Responses others, List<Integer> expected) {
        ProblemList list = new ProblemList(names);
        list.reports.put(localId, local);
        list.reports.putAll(others.byNode());
        List<Integer> missing =
                expected.stream().filter(id -> !list.reports.containsKey(id)).toList();
        list.addShared();
        list.addUnservedAddresses(missing.isEmpty());
        list.addOwn();
        list.addDifferentFiles();
        list.addMixedReleases();
        list.addMissing(missing, others.silent());
        return list.problems;
    }

    /** Adds the problems of the whole cluster. The local node's wording comes first, and therefore wins. */
    private void addShared() {
        Set<List<String>> seen = new HashSet<>();
        reports.values().stream()
                .flatMap(report -> report.shared().stream())
                .filter(problem -> seen.add(List.of(problem.kind(), problem.subject())))
                .forEach(problems::add);
    }

    private void addUnservedAddresses(boolean haveAllReported) {
        Set<String> unserved = new TreeSet<>();
        reports.values().forEach(report -> unserved.addAll(report.unserved()));
        reports.values().forEach(report -> report.served().forEach(unserved::remove));
        unserved.forEach(address -> problems.add(new Problem(
                haveAllReported ? Severity.CRITICAL : Severity.WARNING,
                ADDRESS_DOWN,
                address,
                (haveAllReported ? "No node" : "No reporting node") + " serves the virtual address " + address + ".",
                "Repair the load balancers or their backends. \"carousel maglev\" shows the details.")));
    }

    private void addOwn() {
        Map<Problem, Set<Integer>> affected = new LinkedHashMap<>();
        reports.forEach((id, report) -> report.own()
                .forEach(problem -> affected.computeIfAbsent(problem, first -> new TreeSet<>(Integer::compareUnsigned))
                        .add(id)));
        affected.forEach((problem, ids) -> problems.add(new Problem(
                problem.severity(),
                problem.kind(),
                problem.subject(),
                List.copyOf(ids),
                describe(ids) + ": " + problem.message(),
                problem.advice())));
    }

    private void addDifferentFiles() {
        Map<Integer, Map<String, String>> digests = new HashMap<>();
        reports.forEach((id, report) -> digests.put(id, report.digests()));
        problems.addAll(SectionDigests.differences(digests, names));
    }

    private void addMixedReleases() {
        Map<String, List<Integer>> byRelease = new TreeMap<>();
        reports.forEach((id, report) -> byRelease
                .computeIfAbsent(report.release(), first -> new ArrayList<>())
                .add(id));
        if (byRelease.size() > 1) {
            List<String> parts = new ArrayList<>();
            byRelease.forEach((release, ids) -> parts.add(release + " on " + names.list(ids)));
            problems.add(new Problem(
                    Severity.NOTE,
                    "mixed_releases",
                    "",
                    "The nodes run different releases: " + String.join("; ", parts) + ".",
                    "Complete the upgrade."));
        }
    }

    private void addMissing(List<Integer> missing, Set<Integer> silent) {
        List<Integer> late = missing.stream().filter(silent::contains).toList();
        List<Integer> absent =
                missing.stream().filter(id -> !silent.contains(id)).toList();
        if (!late.isEmpty()) {
            problems.add(new Problem(
                    Severity.WARNING,
                    "no_report",
                    "",
                    late,
                    "No report arrived from " + describe(late) + ", so problems there are not listed.",
                    "If this lasts, run \"carousel doctor\" there, and check the load."));
        }
        if (!absent.isEmpty()) {
            problems.add(new Problem(
                    Severity.NOTE,
                    "not_reporting",
                    "",
                    absent,
                    "The problems of " + describe(absent) + " are not listed.",
                    "A node reports them if it runs Carousel with the same corosync.conf, and if both"
                            + " nodes run the bundle carousel.service.cpg."));
        }
    }

    private String describe(Collection<Integer> nodeIds) {
        return nodeIds.size() == 1 ? names.describe(nodeIds.iterator().next()) : names.list(nodeIds);
    }
}
