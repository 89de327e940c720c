package carousel.console.internal;

import carousel.api.log.Priority;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs actions on this node one at a time, if their impact preview is still accurate, and records them. */
final class Acts {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");

    private final Function<Act, Plans.Plan> plans;
    private final Timeline timeline;
    private final Semaphore turn = new Semaphore(1);

    Acts(Function<Act, Plans.Plan> plans, Timeline timeline) {
        this.plans = plans;
        this.timeline = timeline;
    }

    Act.Forecast forecast(Act act) {
        return plans.apply(act).forecast();
    }

    /** Performs a confirmed action. {@code through} is the id of the node that serves the page. */
    void perform(Act.Signed order, int through) {
        if (!turn.tryAcquire()) {
            throw new Refusal("Another act is under way on this node.");
        }
        String by = ", by " + order.who() + " through node " + through;
        try {
            Plans.Plan plan = plans.apply(order.confirmed().act());
            if (!plan.forecast().equals(order.confirmed().forecast())) {
                throw new Refusal("The cluster has changed since you were asked, so nothing is done. Ask again.");
            }
            note(false, plan.forecast().title() + by); // record first: the action may stop the node
            plan.deed().run();
        } catch (Refusal e) {
            note(true, "Not done: " + order.confirmed().act() + by + ": " + e.getMessage());
            throw e;
        } finally {
            turn.release();
        }
    }

    private void note(boolean trouble, String text) {
        LOG.info(Priority.NOTICE, "{}", text);
        timeline.add(Timeline.Kind.ACT, trouble, text);
    }
}
