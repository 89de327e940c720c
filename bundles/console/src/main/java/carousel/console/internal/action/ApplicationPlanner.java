package carousel.console.internal.action;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.api.internal.SupervisorDryRun;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.console.internal.action.ActionPlanner.Plan;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.NodeServices;
import carousel.console.internal.view.QuorumStatus.Outcome;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Plans the actions on one supervised application of this node. */
final class ApplicationPlanner {
    private final NodeServices services;
    private final ApplicationStatus application;

    ApplicationPlanner(NodeServices services, String name) {
        this.services = services;
        application = services.query(Sam.class, Sam::applications).stream()
                .filter(status -> status.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new ConsoleException("The node has no application \"" + name + "\"."));
    }

    Plan start() {
        checkStart(false);
        return plan(
                "Start",
                application.singleton() == null
                        ? "The node starts the application and resets its count of consecutive failures."
                        : "The node may run this singleton again. It starts only if no other node runs it.",
                new Outcome(false, "No running process is interrupted."),
                Sam::start);
    }

    Plan stop() {
        return plan(
                "Stop",
                "The application stays stopped on this node until you start it or the node restarts.",
                interruption(() ->
                        application.singleton() == null ? "The running process is terminated." : fateOfSingleton()),
                Sam::stop);
    }

    Plan restart() {
        checkStart(true);
        return plan(
                "Restart",
                "The node stops the application, waits for it to exit and starts it again.",
                interruption(() -> "The application is unavailable until it has started."),
                Sam::restart);
    }

    private void checkStart(boolean isRestart) {
        services.query(SupervisorDryRun.class, dryRun -> dryRun.start(application.name(), isRestart));
    }

    /** Uses the prediction for a node that provides no service any more, while the votes stay as they are. */
    private String fateOfSingleton() {
        NodeSnapshot node = services.snapshot();
        StopImpact impact = node.impactOf(
                NodeSnapshot.Operation.REMOVAL, Set.of(node.status().nodeId()));
        ServiceId singleton = new ServiceId(ServiceId.Kind.SINGLETON, application.name());
        if (impact.moved().contains(singleton)) {
            return "The singleton moves to another node.";
        }
        if (impact.answer() == StopImpact.Answer.UNKNOWN) {
            return "The singleton may then run nowhere. " + impact.message();
        }
        return node.services().maintenance().frozen().contains(application.name())
                ? "The singleton then runs nowhere, because it is frozen."
                : "The singleton then runs nowhere, because no other node can take it over.";
    }

    /** Warns unless the application is at rest. One in a crash loop must get the same preview in each of its states. */
    private Outcome interruption(Supplier<String> warning) {
        return switch (application.state()) {
            case STOPPED, FAILED, STANDBY, WAITING_FOR_QUORUM ->
                new Outcome(false, "The application is not running on this node.");
            default -> new Outcome(true, warning.get());
        };
    }

    private Plan plan(
            String verb, String effect, Outcome impact, BiFunction<Sam, String, CompletableFuture<Void>> request) {
        String title =
                verb + " " + application.name() + " on " + services.status().nodeName();
        return new Plan(
                title, effect, impact, () -> services.use(Sam.class, sam -> request.apply(sam, application.name())));
    }
}
