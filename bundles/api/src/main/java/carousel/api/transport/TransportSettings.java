package carousel.api.transport;

/**
 * The packet options of a transport endpoint (knet-wire 6.1).
 *
 * @param ipDscp the differentiated services code point, 0 to 63 ({@code totem.ip_dscp}). The IP type of service is
 *     {@code ipDscp << 2}, except that 0 selects low delay (0x10), as in libknet 1.25. The socket priority is always 6.
 *     A transport that does not use IP ignores this value
 */
public record TransportSettings(int ipDscp) {
    /** The default options, which match libknet 1.25. */
    public static final TransportSettings DEFAULT = new TransportSettings(0);

    private static final int MAX_DSCP = 63;

    /**
     * Validates the code point.
     *
     * @throws IllegalArgumentException if the code point is out of range
     */
    public TransportSettings {
        if (ipDscp < 0 || ipDscp > MAX_DSCP) {
            throw new IllegalArgumentException("The DSCP is " + ipDscp + ", expected 0 to " + MAX_DSCP + ".");
        }
    }
}
