package carousel.embedded;

/** Thrown when a node starts in an application whose version of Netty is too old. */
public final class IncompatibleNettyException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String remedy;

    IncompatibleNettyException(String problem, String remedy) {
        super(problem + " " + remedy);
        this.problem = problem;
        this.remedy = remedy;
    }

    /** Returns the part of the message that names the version found and the version required. */
    public String problem() {
        return problem;
    }

    /** Returns the part of the message that explains how to change the application's build. */
    public String remedy() {
        return remedy;
    }
}
