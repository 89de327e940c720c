package carousel.config.internal.check;

import carousel.api.totem.TotemSettings;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.config.internal.grammar.Problems;
import java.util.List;

/** The ring's timeouts and limits: their defaults, derived values and validation (config reference 4.1). */
final class TotemTimers {
    static final int MIN_TIMEOUT_MILLIS = 30;
    private static final int MIN_HOLD_MILLIS = 14;
    private static final int MAX_NET_MTU_BYTES = 65_536;

    /** The default datagram size for transports that do not fragment. */
    private static final int ETHERNET_MTU_BYTES = 1500;

    /**
     * The minimum MTU: the packet size that every IP network carries. The join message of a large ring would not fit
     * into a smaller packet.
     */
    private static final int MIN_NET_MTU_BYTES = 576;

    private final ConfigurationKeys keys;
    final long tokenMillis;
    private final long tokenWarningPercent;
    private final long retransmitsBeforeLoss;
    private final long tokenRetransmitMillis;
    private final long holdMillis;
    private final long joinMillis;
    private final long consensusMillis;
    private final long mergeMillis;
    private final long downcheckMillis;
    private final long maxNetworkDelayMillis;

    TotemTimers(ConfigurationKeys keys, List<NodeEntry> nodes) {
        this.keys = keys;
        // Corosync counts the nodes by their address on link 0.
        long counted =
                nodes.stream().filter(node -> node.addresses().containsKey(0)).count();
        long coefficientMillis = keys.number("totem.token_coefficient", 650);
        tokenMillis = keys.numberOrDefault("totem.token", 3000) + Math.max(0, counted - 2) * coefficientMillis;
        tokenWarningPercent = keys.number("totem.token_warning", 75);
        retransmitsBeforeLoss = keys.numberOrDefault("totem.token_retransmits_before_loss_const", 4);
        tokenRetransmitMillis =
                keys.numberOrDefault("totem.token_retransmit", (long) (tokenMillis / (retransmitsBeforeLoss + 0.2)));
        holdMillis = keys.numberOrDefault("totem.hold", (long) (tokenRetransmitMillis * 0.8 - 10));
        joinMillis = keys.numberOrDefault("totem.join", 50);
        // The product is rounded to float before it is truncated, so 1.2 * 4305 gives 5166, not 5165.
        consensusMillis = keys.numberOrDefault("totem.consensus", (long) (float) (1.2 * tokenMillis));
        mergeMillis = keys.numberOrDefault("totem.merge", 200);
        downcheckMillis = keys.numberOrDefault("totem.downcheck", 1000);
        maxNetworkDelayMillis = keys.numberOrDefault("totem.max_network_delay", 50);
    }

    /** Reports the values that are out of range, in Corosync's order. */
    void validate(Problems problems) {
        checkTimeout(problems, "max_network_delay parameter", maxNetworkDelayMillis);
        checkTimeout(problems, "token timeout parameter", tokenMillis);
        if (tokenWarningPercent > 100) {
            problems.invalid(
                    "The token warning parameter (" + tokenWarningPercent + "%) must be between 0 (disabled) and 100.");
        }
        boolean derived = keys.number("totem.token_retransmit", 0) == 0;
        if (derived && tokenRetransmitMillis < MIN_TIMEOUT_MILLIS) {
            // If the token timeout itself is below the minimum, that error has been reported and this one would be
            // redundant.
            if (tokenMillis >= MIN_TIMEOUT_MILLIS) {
                problems.invalid("Not appropriate token or token_retransmits_before_loss_const value set");
            }
        } else {
            checkTimeout(problems, "token retransmit timeout parameter", tokenRetransmitMillis);
        }
        if (holdMillis < MIN_HOLD_MILLIS && (keys.number("totem.hold", 0) != 0 || tokenRetransmitMillis >= 30)) {
            problems.invalid("The token hold timeout parameter (" + holdMillis + " ms) may not be less than ("
                    + MIN_HOLD_MILLIS + " ms).");
        }
        checkTimeout(problems, "join timeout parameter", joinMillis);
        boolean consensusDerived = keys.number("totem.consensus", 0) == 0;
        if (!consensusDerived || tokenMillis >= MIN_TIMEOUT_MILLIS) {
            checkTimeout(problems, "consensus timeout parameter", consensusMillis);
            if (consensusMillis >= MIN_TIMEOUT_MILLIS && consensusMillis < joinMillis) {
                problems.invalid("The consensus timeout parameter (" + consensusMillis
                        + " ms) may not be less than join timeout (" + joinMillis + " ms).");
            }
        }
        checkTimeout(problems, "merge timeout parameter", mergeMillis);
        checkTimeout(problems, "downcheck timeout parameter", downcheckMillis);
    }

    private static void checkTimeout(Problems problems, String parameter, long millis) {
        if (millis < MIN_TIMEOUT_MILLIS) {
            problems.invalid(
                    "The " + parameter + " (" + millis + " ms) may not be less than (" + MIN_TIMEOUT_MILLIS + " ms).");
        }
    }

    /** Returns {@code totem.downcheck}, which the knet transport does not use. */
    long downcheckMillis() {
        return downcheckMillis;
    }

    long retransmitsBeforeLoss() {
        return retransmitsBeforeLoss;
    }

    /** Returns the settings, which must have been validated. */
    TotemSettings settings(int nodeId, TotemTransport transport, List<String> warnings) {
        return new TotemSettings(
                nodeId,
                tokenMillis,
                (int) tokenWarningPercent,
                tokenRetransmitMillis,
                holdMillis,
                joinMillis,
                keys.number("totem.send_join", 0),
                consensusMillis,
                mergeMillis,
                keys.intOrDefault("totem.fail_recv_const", 2500),
                keys.intOrDefault("totem.seqno_unchanged_const", 30),
                keys.intOrDefault("totem.heartbeat_failures_allowed", 0),
                maxNetworkDelayMillis,
                keys.intOrDefault("totem.window_size", 50),
                keys.intOrDefault("totem.max_messages", 17),
                keys.intOrDefault("totem.miss_count_const", 5),
                "yes".equals(keys.text("totem.cancel_token_hold_on_retransmit")),
                netMtuBytes(transport, warnings),
                nodeId);
    }

    private int netMtuBytes(TotemTransport transport, List<String> warnings) {
        int defaultBytes = transport.isKnet() ? MAX_NET_MTU_BYTES : ETHERNET_MTU_BYTES;
        int configured = keys.intOrDefault("totem.netmtu", defaultBytes);
        if (configured < MIN_NET_MTU_BYTES || configured > MAX_NET_MTU_BYTES) {
            warnings.add("totem.netmtu " + configured + " is not between " + MIN_NET_MTU_BYTES + " and "
                    + MAX_NET_MTU_BYTES + ", using " + defaultBytes + ".");
            return defaultBytes;
        }
        return configured;
    }
}
