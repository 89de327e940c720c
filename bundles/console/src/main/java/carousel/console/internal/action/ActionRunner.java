package carousel.console.internal.action;

import carousel.api.internal.NodeNames;
import carousel.api.internal.log.Priority;
import carousel.common.log.Futures;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.view.ActionHistory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts actions on this node one at a time, if their impact preview is still accurate, and records them. */
public final class ActionRunner {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final long DISK_WAIT_SECONDS = 2;

    private final Function<Action, ActionPlanner.Plan> planner;
    private final Supplier<NodeNames> names;
    private final ActionHistory history;
    private final Semaphore running = new Semaphore(1);

    public ActionRunner(
            Function<Action, ActionPlanner.Plan> planner, Supplier<NodeNames> names, ActionHistory history) {
        this.names = names;
        this.planner = planner;
        this.history = history;
    }

    public Action.Preview preview(Action action) {
        return planner.apply(action).preview();
    }

    /**
     * Starts a confirmed action that a user requested in the web console of {@code servingNode}. The future completes
     * when the action has taken effect. Other actions can start meanwhile.
     */
    public CompletableFuture<?> perform(Action.Signed signed, String servingNode) {
        if (!running.tryAcquire()) {
            throw new ConsoleException("Another action is running on this node. Try again when it has finished.");
        }
        String by = signed.origin(servingNode);
        try {
            ActionPlanner.Plan plan = planner.apply(signed.confirmed().action());
            if (!plan.preview().equals(signed.confirmed().preview())) {
                throw new ConsoleException(
                        "The cluster has changed since the preview, so the action was not run. Request it again.");
            }
            // Record first, because the action may stop the node. A hung disk must not prevent that stop.
            LOG.info(Priority.NOTICE, "{}", plan.preview().title() + by);
            history.add(false, plan.preview().title() + by)
                    .completeOnTimeout(null, DISK_WAIT_SECONDS, TimeUnit.SECONDS)
                    .join();
            return plan.task().get().whenComplete((result, failure) -> {
                if (failure != null) {
                    record(
                            true,
                            plan.preview().title() + by + ", did not succeed: "
                                    + ConsoleException.messageOf(Futures.cause(failure)));
                } else if (signed.confirmed().action().kind().isMaintenance()) {
                    record(false, "Done: " + plan.preview().title());
                }
            });
        } catch (ConsoleException e) {
            record(true, "Could not " + signed.confirmed().action().describe(names.get()) + by + ": " + e.getMessage());
            throw e;
        } finally {
            running.release();
        }
    }

    private void record(boolean trouble, String text) {
        LOG.info(Priority.NOTICE, "{}", text);
        Futures.ignore(history.add(trouble, text));
    }
}
