package carousel.api.internal.knet;

/**
 * The settings of {@link Connectivity}.
 *
 * @param enabled whether the node probes and reports; if false, its links behave like those of libknet
 * @param tokenMillis {@code totem.token} without the coefficient. A silent peer is probed for at least twice this time
 * @param configVersion {@code totem.config_version}, which is reported to the peers
 * @param configDigest a hash of the settings that must be equal on all nodes, which is reported to the peers
 * @param supportsFailover whether an enabled node also relays, and exchanges the data of its {@link HeartbeatUser}
 */
public record ConnectivitySettings(
        boolean enabled, long tokenMillis, long configVersion, int configDigest, boolean supportsFailover) {
    /** The initial settings of a link manager: probing, reports and relaying are disabled. */
    public static final ConnectivitySettings OFF = new ConnectivitySettings(false, 0, 0, 0);

    /** Creates settings that support failover if they are enabled. */
    public ConnectivitySettings(boolean enabled, long tokenMillis, long configVersion, int configDigest) {
        this(enabled, tokenMillis, configVersion, configDigest, enabled);
    }
}
