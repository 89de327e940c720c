package carousel.api.internal.config;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import java.util.Locale;

/** The values of {@code totem.failure_detection}, and the times that each of them gives a configuration. */
public enum FailureDetection {
    /** Survives every pause and interruption that a Corosync daemon survives, and has the lease. */
    TOLERANT,
    /** Evicts a member after {@code totem.token}, in a ring of any size. */
    ADAPTIVE,
    /**
     * Has a daemon's membership, quorum and times: no relaying, quarantine or lease. This is the default. If the key
     * selects it, early retransmission and probes are off too.
     */
    COROSYNC;

    /** The key that selects one of these values. */
    public static final String KEY = "totem.failure_detection";

    /**
     * The entry of {@link ClusterConfiguration#map} that makes {@link #TOLERANT} the default. It has the reason, such as
     * "the file has a singleton".
     */
    public static final String LEASE_REASON_KEY = "runtime.config.lease_reason";

    private static final long DEFAULT_TOKEN_MILLIS = 3000;

    /** Returns the value that a configuration selects. */
    public static FailureDetection of(ClusterConfiguration configuration) {
        String selected = configuration.keys().get(KEY);
        for (FailureDetection detection : values()) {
            if (detection.value().equals(selected)) {
                return detection;
            }
        }
        return configuration.map().containsKey(LEASE_REASON_KEY) ? TOLERANT : COROSYNC;
    }

    /** Returns the value that a configuration selects and the reason, as in "tolerant, because the node is embedded". */
    public static String explain(ClusterConfiguration configuration) {
        String value = of(configuration).value();
        if (configuration.keys().containsKey(KEY)) {
            return value + ", because " + KEY + " selects it";
        }
        CmapValue reason = configuration.map().get(LEASE_REASON_KEY);
        return reason == null
                ? value + " (no quorum lease, no relaying), because the file has no " + KEY
                        + ", singleton or floating address"
                : value + ", because " + reason;
    }

    /** Returns {@code totem.token} in milliseconds, without the part that grows with the number of nodes. */
    public static long baseTokenMillis(ClusterConfiguration configuration) {
        long configured = number(configuration, "totem.token");
        return Math.min(
                configured == 0 ? DEFAULT_TOKEN_MILLIS : configured,
                configuration.totem().tokenMillis());
    }

    /** Returns this value as it is written in {@code corosync.conf}. */
    public String value() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns how many milliseconds a member must be silent before it is evicted. {@link #ADAPTIVE} includes {@code
     * token_coefficient} and {@code consensus} only if they are set, because the administrator then relies on that time.
     */
    public long evictionMillis(ClusterConfiguration configuration) {
        long tokenMillis = configuration.totem().tokenMillis();
        if (this != ADAPTIVE) {
            return tokenMillis + configuration.totem().consensusMillis();
        }
        boolean hasCoefficient = configuration.keys().containsKey("totem.token_coefficient");
        return (hasCoefficient ? tokenMillis : baseTokenMillis(configuration))
                + number(configuration, "totem.consensus");
    }

    private static long number(ClusterConfiguration configuration, String key) {
        return configuration.map().get(key) instanceof CmapValue.IntegerValue value ? value.number() : 0;
    }
}
