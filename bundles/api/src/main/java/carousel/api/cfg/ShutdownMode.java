package carousel.api.cfg;

/** Specifies whether listeners can veto a shutdown. */
public enum ShutdownMode {
    /** Listeners are called and can veto the shutdown. */
    REQUEST(0),
    /** Listeners are called and the node waits for their responses, but ignores vetoes. */
    REGARDLESS(1),
    /** The node shuts down without calling any listener. */
    IMMEDIATE(2);

    private final int number;

    ShutdownMode(int number) {
        this.number = number;
    }

    /** Returns Corosync's number for this mode. */
    public int number() {
        return number;
    }
}
