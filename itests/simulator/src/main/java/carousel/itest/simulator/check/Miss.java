package carousel.itest.simulator.check;

/**
 * A missed time limit, or a wrong decision of failure detection. Unlike a {@link Violation}, it does not end the run.
 *
 * @param property the id of the property
 * @param report the message and the state of the nodes when the run first missed the property in this way
 * @param lateMillis by how much the limit was exceeded at most, or 0 if the property is not about a time
 */
public record Miss(String property, Kind kind, String report, long lateMillis) {
    /** How the release criterion treats a miss. */
    public enum Kind {
        /** It is allowed if it is rare, and the run does not stall much longer than with Corosync's timing. */
        RARE,
        /** It is a case of W-4 that the specification names, and is allowed if Corosync's timing stalls as long. */
        NAMED_STALL,
        FORBIDDEN
    }

    /** Returns the first line of the report, with the size of the miss. */
    public String summary() {
        return report.lines().findFirst().orElse("") + (lateMillis > 0 ? " (" + lateMillis + " ms late)" : "");
    }
}
