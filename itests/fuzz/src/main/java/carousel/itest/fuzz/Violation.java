package carousel.itest.fuzz;

/** An invariant does not hold: what the fuzzer is after. */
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
