package carousel.totem.internal;

/**
 * The initial sequence numbers of every ring. Corosync starts at 0; tests start just before a wraparound.
 *
 * @param tokenSeq hop counter of the first token
 * @param messageSeq one less than the sequence number of the first message
 */
public record SequenceStart(int tokenSeq, int messageSeq) {
    /** The initial numbers that Corosync uses. */
    public static final SequenceStart ZERO = new SequenceStart(0, 0);
}
