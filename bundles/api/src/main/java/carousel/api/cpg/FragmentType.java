package carousel.api.cpg;

/** The position of a fragment in its message. A fragmented message has at least two fragments. */
public enum FragmentType {
    /** Begins a message, and cancels any incomplete message of the same sender. */
    FIRST(1),
    /** Continues a message. */
    CONTINUED(2),
    /** Completes a message. */
    LAST(3);

    private final int number;

    FragmentType(int number) {
        this.number = number;
    }

    /** Returns the number that identifies this type on the ring and in libcpg. */
    public int number() {
        return number;
    }

    /** Returns the type with this number. Unknown numbers count as {@link #CONTINUED}, as they do in libcpg. */
    public static FragmentType of(int number) {
        return number == FIRST.number ? FIRST : number == LAST.number ? LAST : CONTINUED;
    }
}
