package carousel.service.sam.internal.report;

import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.singleton.placement.Candidacy;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Turns the placement's candidacies into offers. An offer is a promise, so it also needs evidence that a failover does
 * not wait for: a recent check of the host, and no earlier failure that may persist.
 *
 * @param hostProblems a sentence for each singleton whose host has not passed a recent check
 * @param earlierFailures returns the failure of this node that only a new instance can show to be over
 * @param proven the singletons that have run on this node with their present settings
 */
public record SingletonOffers(
        Map<String, Candidacy> candidacies,
        Map<String, String> hostProblems,
        Function<String, Optional<Problem>> earlierFailures,
        Set<String> proven) {
    private static final Candidacy UNKNOWN =
            new Candidacy(Candidacy.State.UNAVAILABLE, "Its supervisor has not confirmed that it can.");

    /** Returns this node's offer, unless it is excluded or no node is meant to run the singleton. */
    Optional<ServiceOffer> offer(String name, SingletonStatus status, MaintenanceState modes) {
        if (candidacy(name).state() == Candidacy.State.EXCLUDED
                || modes.disabled().contains(name)) {
            return Optional.empty();
        }
        ServiceId id = new ServiceId(ServiceId.Kind.SINGLETON, name);
        // While the instance stops, the singleton already depends on the nodes that could start the next one.
        int ownerId = status.phase() == Phase.STOPPING ? 0 : status.ownerNodeId();
        Optional<String> obstacle =
                modes.frozen().contains(name) ? Optional.of("The singleton is frozen.") : obstacle(name);
        return Optional.of(obstacle.map(reason -> ServiceOffer.unusable(id, ownerId, true, reason))
                .orElse(ServiceOffer.usable(id, ownerId, true))
                .with(proven.contains(name) ? ServiceOffer.Caveat.NONE : ServiceOffer.Caveat.UNPROVEN));
    }

    /** Returns a warning if this node should be able to start a singleton that is running, but is not. */
    Optional<Problem> problem(ApplicationStatus application, SingletonStatus status, MaintenanceState modes) {
        String name = application.name();
        if (status.phase() != Phase.RUNNING
                || candidacy(name).isIntended()
                || modes.frozen().contains(name)
                || modes.disabled().contains(name)) {
            return Optional.empty();
        }
        if (candidacy(name).state() == Candidacy.State.BUSY && !hostProblems.containsKey(name)) {
            return Optional.empty(); // the node has just started, or reports the failure after which it waits
        }
        String verb = application.state() == ApplicationStatus.State.RUNNING ? "restart" : "start";
        return obstacle(name)
                .map(reason -> new Problem(
                        Problem.Severity.WARNING,
                        "singleton_cannot_start",
                        name,
                        "Singleton " + name + " could not " + verb + " there. " + reason,
                        "Correct this before the next failover."));
    }

    private Candidacy candidacy(String name) {
        return candidacies.getOrDefault(name, UNKNOWN);
    }

    private Optional<String> obstacle(String name) {
        Candidacy candidacy = candidacy(name);
        if (hostProblems.containsKey(name) && !candidacy.isIntended()) {
            return Optional.of(hostProblems.get(name));
        }
        if (candidacy.state() != Candidacy.State.USABLE) {
            return Optional.of(candidacy.reason());
        }
        return earlierFailures.apply(name).map(Problem::message);
    }
}
