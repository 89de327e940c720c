package carousel.itest.fuzz;

/** Reports a violated invariant, which the fuzzer records as a finding. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Violation(String description) {
        super(description);
    }

    public static void require(boolean condition, String description) {
        if (!condition) {
            throw new Violation(description);
        }
    }
}
