package carousel.api.internal.maglev;

/**
 * Sends the new flows of a client to the backend that the client used last, like persistence in IPVS. Affinity never
 * moves an existing flow, and it applies only to a backend that is {@link Backend.State#UP}.
 *
 * @param timeoutSeconds how long a client keeps its backend after its last packet, from 1 to {@link
 *     #MAX_TIMEOUT_SECONDS}
 * @param prefixLength the number of leading bits of the source address that identify a client. A value above the
 *     address's length means the whole address
 */
public record Affinity(int timeoutSeconds, int prefixLength) {
    /** The longest timeout, one day. */
    public static final int MAX_TIMEOUT_SECONDS = 86_400;

    /** The prefix length that selects a whole address of either family. */
    public static final int WHOLE_ADDRESS = 128;

    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public Affinity {
        if (timeoutSeconds < 1 || timeoutSeconds > MAX_TIMEOUT_SECONDS) {
            throw new IllegalArgumentException(
                    "The affinity timeout is " + timeoutSeconds + " s, expected 1 to " + MAX_TIMEOUT_SECONDS + ".");
        }
        if (prefixLength < 0 || prefixLength > WHOLE_ADDRESS) {
            throw new IllegalArgumentException(
                    "The affinity prefix length is " + prefixLength + ", expected 0 to " + WHOLE_ADDRESS + ".");
        }
    }
}
