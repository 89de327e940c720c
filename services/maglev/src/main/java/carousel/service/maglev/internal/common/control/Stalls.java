package carousel.service.maglev.internal.common.control;

import carousel.service.maglev.internal.common.reconcile.Problem;
import java.util.ArrayList;
import java.util.List;

/**
 * The loops of this node whose passes have stopped, so that their last results prove nothing.
 *
 * @param ofForwarding whether the reconcile loop hangs
 * @param ofFloating whether the loop that serves the floating addresses hangs
 */
public record Stalls(boolean ofForwarding, boolean ofFloating) {
    public static final Stalls NONE = new Stalls(false, false);

    private static final String REMEDY = " for more than 10 s. If this lasts, restart the node.";

    /** Returns a problem for each loop that hangs. That of the floating addresses counts only with {@code mayOwnAddress}. */
    public List<Problem> problems(boolean mayOwnAddress) {
        List<Problem> problems = new ArrayList<>();
        if (ofForwarding) {
            problems.add(new Problem("reconcile", "No check of the data planes has ended" + REMEDY));
        }
        if (ofFloating && mayOwnAddress) {
            problems.add(new Problem("floating", "No check of the floating addresses has ended" + REMEDY));
        }
        return problems;
    }
}
