package carousel.service.maglev.internal.common.health;

/**
 * The result of one health check.
 *
 * @param detail why the check failed, or what a successful check could not prove; otherwise empty
 */
public record CheckResult(Outcome outcome, String detail) {
    public static final CheckResult PASSED = new CheckResult(Outcome.PASSED, "");

    static final CheckResult REFUSED = new CheckResult(Outcome.REFUSED, "connection refused");

    /** How a check ended. */
    public enum Outcome {
        PASSED,
        FAILED,
        /** The backend has received the packet, but nothing listens on the port. */
        REFUSED,
        /** This node cannot run the check, so the result says nothing about the backend. */
        UNAVAILABLE
    }

    public static CheckResult failed(String reason) {
        return new CheckResult(Outcome.FAILED, reason);
    }

    public static CheckResult unavailable(String reason) {
        return new CheckResult(Outcome.UNAVAILABLE, reason);
    }

    public boolean isAlive() {
        return outcome == Outcome.PASSED;
    }

    CheckResult withDetail(String newDetail) {
        return new CheckResult(outcome, newDetail);
    }
}
