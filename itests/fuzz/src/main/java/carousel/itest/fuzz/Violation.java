package carousel.itest.fuzz;

/** Reports a violated invariant, which the fuzzer records as a finding. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Violation(String what) {
        super(what);
    }

    public static void unless(boolean holds, String what) {
        if (!holds) {
            throw new Violation(what);
        }
    }
}
