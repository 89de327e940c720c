package carousel.service.satellite.internal.reach;

import static carousel.api.internal.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.internal.diagnosis.Problem.Severity.WARNING;

import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.roster.Roster;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Creates a parent's problems and its offer to take over satellites. Use it on the event loop only. */
public final class ParentHealth {
    private static final String UNREACHABLE_KIND = "satellites_unreachable";
    private static final String DRAINED = "It is drained.";
    private static final int MAX_NAMED_SATELLITES = 5;

    /** A parent serves its satellites without quorum too. They are then not quorate, like its own clients. */
    private static final boolean NEEDS_QUORUM = false;

    private final int nodeId;
    private final Roster roster;
    private final Successors successors;
    private final SpareResults results;

    public ParentHealth(int nodeId, Roster roster, Successors successors, SpareResults results) {
        this.nodeId = nodeId;
        this.roster = roster;
        this.successors = successors;
        this.results = results;
    }

    /**
     * Returns the report of a node that cannot be a parent. It has no offer, because the node does not know the other
     * parents. If no member has an offer, the engine reports that the satellites are lost.
     */
    public static ServiceReport withoutCredentials(boolean isWitness) {
        Problem problem = new Problem(
                WARNING,
                UNREACHABLE_KIND,
                "",
                "The node is not a parent of the satellites, because it could not load its join secret or"
                        + " certificates.",
                "The node's log names the missing key or the file. Correct it, and reload the configuration.");
        return isWitness ? ServiceReport.NONE : new ServiceReport(List.of(problem), List.of(), List.of());
    }

    /**
     * Returns the report of a parent. A witness is not installed to serve satellites, so its failures cause no warning.
     *
     * @param hasCredentials false while the node is still reading them
     * @param warnings the warnings about the credentials, which every report includes
     */
    public ServiceReport report(boolean hasCredentials, List<Problem> warnings, boolean isWitness) {
        if (roster.satellites().isEmpty()) {
            return ServiceReport.NONE;
        }
        if (roster.isDraining(nodeId)) {
            return new ServiceReport(warnings, lost(), List.of(offerDuringDrain()));
        }
        if (!hasCredentials || !successors.accepts(nodeId)) {
            ServiceOffer offer =
                    ServiceOffer.unusable(ServiceId.SATELLITES, 0, NEEDS_QUORUM, "It is not a parent yet.");
            return new ServiceReport(warnings, lost(), List.of(offer));
        }
        List<Satellite> missing = successors.unconfirmed();
        List<Problem> own = new ArrayList<>(warnings);
        if (!isWitness) {
            own.addAll(unreachable(missing));
        }
        return new ServiceReport(own, lost(), List.of(offer(missing)));
    }

    /**
     * Returns the offer of a drained parent, which takes a satellite only if no other parent is left. It also counts as
     * usable while it still has satellites, because the engine would otherwise allow its stop without a successor.
     */
    private ServiceOffer offerDuringDrain() {
        Set<Integer> confirmed = successors.confirmedAsLastResort();
        if (confirmed.isEmpty() && roster.heldCount(nodeId) == 0) {
            return ServiceOffer.unusable(ServiceId.SATELLITES, 0, NEEDS_QUORUM, DRAINED);
        }
        Set<Integer> missing = roster.satellites().keySet().stream()
                .filter(id -> roster.holder(id) != 0 && roster.holder(id) != nodeId && !confirmed.contains(id))
                .collect(Collectors.toSet());
        return new ServiceOffer(ServiceId.SATELLITES, 0, NEEDS_QUORUM, true, missing, missing.isEmpty() ? "" : DRAINED);
    }

    private ServiceOffer offer(List<Satellite> missing) {
        Set<Integer> ids = missing.stream().map(Satellite::nodeId).collect(Collectors.toSet());
        List<Satellite> failed = missing.stream()
                .filter(satellite -> results.hasFailed(satellite.nodeId()))
                .toList();
        String reason = "";
        if (!failed.isEmpty()) {
            reason = "It " + describeFailures(failed);
        } else if (!missing.isEmpty()) {
            reason = "It has no spare connection to " + countAndNames(missing) + ".";
        }
        return new ServiceOffer(ServiceId.SATELLITES, 0, NEEDS_QUORUM, true, ids, reason);
    }

    /** Returns one warning for all satellites that are meant for this parent, but to which it cannot connect. */
    private List<Problem> unreachable(List<Satellite> missing) {
        List<Satellite> failed = missing.stream()
                .filter(satellite -> results.hasLastingFailure(satellite.nodeId()))
                .filter(satellite ->
                        satellite.parents().isEmpty() || satellite.parents().contains(nodeId))
                .toList();
        if (failed.isEmpty()) {
            return List.of();
        }
        return List.of(new Problem(
                WARNING,
                UNREACHABLE_KIND,
                "",
                "The node " + describeFailures(failed),
                "Correct this before the next failover. Check the node's credentials for satellites, its name"
                        + " resolution and the firewalls."));
    }

    private String describeFailures(List<Satellite> failed) {
        Satellite first = failed.get(0);
        return "cannot connect to " + countAndNames(failed) + ". The last attempt"
                + (failed.size() == 1 ? "" : " for " + first.name()) + " failed: " + results.reason(first.nodeId())
                + ".";
    }

    /** Returns one problem for all satellites without a parent. */
    private List<Problem> lost() {
        int total = roster.satellites().size();
        List<Satellite> lost = roster.satellites().values().stream()
                .filter(satellite -> roster.holder(satellite.nodeId()) == 0)
                .toList();
        if (lost.isEmpty()) {
            return List.of();
        }
        return List.of(new Problem(
                lost.size() == total ? CRITICAL : WARNING,
                "satellites_lost",
                "",
                lost.size() + " of " + total + " satellites " + (lost.size() == 1 ? "has" : "have") + " no parent: "
                        + names(lost) + ".",
                "\"carousel satellites\" shows the reasons."));
    }

    private static String countAndNames(List<Satellite> satellites) {
        return satellites.size() == 1
                ? "satellite " + names(satellites)
                : satellites.size() + " satellites: " + names(satellites);
    }

    private static String names(List<Satellite> satellites) {
        String first = satellites.stream()
                .limit(MAX_NAMED_SATELLITES)
                .map(Satellite::name)
                .collect(Collectors.joining(", "));
        return satellites.size() > MAX_NAMED_SATELLITES ? first + " and others" : first;
    }
}
