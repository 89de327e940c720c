package carousel.api.diagnosis;

import carousel.api.diagnosis.Problem.Severity;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.node.NodeNames;
import carousel.api.sam.ApplicationStatus;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A snapshot of the cluster's services and problems, as one node sees them. Immutable; no method blocks.
 *
 * @param diagnosis the state of the nodes and links
 * @param applications the local node's supervised applications, which include every singleton with its owner
 * @param balancer the local node's load balancer
 * @param maintenance the maintenance modes
 * @param serviceProblems the problems of all nodes, apart from the findings of the diagnosis
 */
public record HealthReport(
        Diagnosis diagnosis,
        List<ApplicationStatus> applications,
        BalancerStatus balancer,
        MaintenanceState maintenance,
        List<Problem> serviceProblems) {
    /** The kinds of problems that cause many others, and are therefore listed first. */
    private static final List<String> CAUSES = List.of("address_lost", "duplicate_node");

    /** Copies the lists. */
    public HealthReport {
        applications = List.copyOf(applications);
        serviceProblems = List.copyOf(serviceProblems);
    }

    /** Returns a report that has only the state of the nodes and links, and these further problems. */
    public static HealthReport of(Diagnosis diagnosis, List<Problem> serviceProblems) {
        return new HealthReport(diagnosis, List.of(), BalancerStatus.NONE, MaintenanceState.NONE, serviceProblems);
    }

    /** Returns a copy with a newer diagnosis. */
    public HealthReport withDiagnosis(Diagnosis newer) {
        return new HealthReport(newer, applications, balancer, maintenance, serviceProblems);
    }

    /** Returns the names of the configured nodes. */
    public NodeNames names() {
        return new NodeNames(diagnosis.nodeNames());
    }

    /** Returns the complete list of problems, the most urgent first. It includes the findings of the diagnosis. */
    public List<Problem> problems() {
        return Stream.concat(diagnosis.findings().stream().map(this::problemOf), serviceProblems.stream())
                .sorted(Comparator.comparing(Problem::severity)
                        .thenComparing(problem -> !CAUSES.contains(problem.kind())))
                .toList();
    }

    private Problem problemOf(Finding finding) {
        Finding.Kind kind = finding.kind();
        return new Problem(
                kind.isFault() ? Severity.WARNING : Severity.NOTE,
                kind.label(),
                finding.linkNumber() == Finding.NO_LINK ? "" : "link " + finding.linkNumber(),
                List.of(finding.nodeId()),
                finding.message(),
                adviceFor(finding));
    }

    /** A link without its transport or encryption looks like a broken network, but has a known cause. */
    private String adviceFor(Finding finding) {
        Finding.Kind kind = finding.kind();
        boolean isLinkSilent = kind == Finding.Kind.UNREACHABLE || kind == Finding.Kind.LINK_DOWN;
        boolean lacksProvider = serviceProblems.stream()
                .anyMatch(problem -> problem.kind().equals("provider_missing")
                        && !problem.subject().startsWith("compression"));
        return isLinkSilent && lacksProvider
                ? "Restore the missing provider first, because its links carry no packets."
                : kind.advice();
    }
}
