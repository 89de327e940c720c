package carousel.totem.internal;

/** Serial-number arithmetic on 32-bit numbers that wrap (protocol rules C-1, C-2). */
public final class SequenceNumber {
    private SequenceNumber() {}

    /** Returns whether {@code a} comes before {@code b}, allowing for wraparound. */
    public static boolean precedes(int a, int b) {
        return a - b < 0;
    }

    public static int min(int a, int b) {
        return precedes(b, a) ? b : a;
    }
}
