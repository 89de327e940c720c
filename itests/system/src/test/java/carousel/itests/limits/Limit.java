package carousel.itests.limits;

/**
 * A row of the manual's table of limits, with an input beyond it.
 *
 * @param name the row's first column
 * @param refusal a regular expression that the input's result must contain
 */
record Limit(String name, String refusal, Input input) {
    /** Exceeds a limit, removes what it has added, and returns the node's error message. */
    @FunctionalInterface
    interface Input {
        String exceed(LimitedRing ring) throws Exception;
    }

    @Override
    public String toString() {
        return name;
    }
}
