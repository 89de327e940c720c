package carousel.api.config;

/**
 * The settings of one link from {@code totem.interface}, with defaults applied.
 *
 * @param linkNumber 0 to 7
 * @param port {@code mcastport}, the port on both ends of the link; the default is 5405 plus the link number
 * @param transport {@code knet_transport}, the name of a {@code TransportProvider}
 * @param priority {@code knet_link_priority}
 * @param pingIntervalMillis {@code knet_ping_interval}
 * @param pingTimeoutMillis {@code knet_ping_timeout}
 * @param pingPrecision {@code knet_ping_precision}
 * @param pongCount {@code knet_pong_count}
 */
public record InterfaceConfiguration(
        int linkNumber,
        int port,
        String transport,
        int priority,
        long pingIntervalMillis,
        long pingTimeoutMillis,
        int pingPrecision,
        int pongCount) {

    /** Returns a copy with a different port. */
    public InterfaceConfiguration withPort(int newPort) {
        return new InterfaceConfiguration(
                linkNumber,
                newPort,
                transport,
                priority,
                pingIntervalMillis,
                pingTimeoutMillis,
                pingPrecision,
                pongCount);
    }
}
