package carousel.console.internal.action;

import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.console.internal.action.ActionPlanner.Plan;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.NodeServices;
import carousel.console.internal.view.QuorumStatus.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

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
                interruption(
                        application.singleton() == null
                                ? "The running process is terminated."
                                : "The singleton moves to another node. If none is ready, it runs nowhere."),
                Sam::stop);
    }

    Plan restart() {
        return plan(
                "Restart",
                "The node stops the application, waits for it to exit and starts it again.",
                interruption("The application is unavailable until it has started."),
                Sam::restart);
    }

    /** Warns unless the application is at rest. One in a crash loop must get the same preview in each of its states. */
    private Outcome interruption(String warning) {
        return switch (application.state()) {
            case STOPPED, FAILED, STANDBY, WAITING_FOR_QUORUM ->
                new Outcome(false, "The application is not running on this node.");
            default -> new Outcome(true, warning);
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
