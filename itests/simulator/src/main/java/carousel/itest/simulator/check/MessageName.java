package carousel.itest.simulator.check;

/** Names messages in failure reports and logs. */
public final class MessageName {
    private MessageName() {}

    /**
     * Returns a name such as {@code 2#17}, {@code 2'1#17} after a restart, or {@code 2~3} for a synchronisation
     * message.
     */
    public static String of(boolean synchronisation, int node, int incarnation, int number) {
        return Integer.toUnsignedString(node)
                + (incarnation == 0 ? "" : "'" + incarnation)
                + (synchronisation ? "~" : "#")
                + number;
    }
}
