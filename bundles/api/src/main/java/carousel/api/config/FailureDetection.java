package carousel.api.config;

import carousel.api.cmap.CmapValue;
import java.util.Locale;

/** The values of {@code totem.failure_detection}, and the times that each of them gives a configuration. */
public enum FailureDetection {
    /** Survives every pause and interruption that a Corosync daemon survives, and has the lease. This is the default. */
    TOLERANT,
    /** Evicts a member after {@code totem.token}, in a ring of any size. */
    ADAPTIVE,
    /** Behaves exactly like a daemon: no early retransmission, probes, relaying, quarantine or lease. */
    COROSYNC;

    /** The key that selects one of these values. */
    public static final String KEY = "totem.failure_detection";

    private static final long DEFAULT_TOKEN_MILLIS = 3000;

    /** Returns the value that a configuration selects. */
    public static FailureDetection of(ClusterConfiguration configuration) {
        String selected = configuration.keys().get(KEY);
        for (FailureDetection detection : values()) {
            if (detection.value().equals(selected)) {
                return detection;
            }
        }
        return TOLERANT;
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
