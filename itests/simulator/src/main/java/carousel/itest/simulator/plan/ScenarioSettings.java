package carousel.itest.simulator.plan;

import carousel.api.totem.TotemSettings;
import carousel.itest.simulator.DetectionSetting;
import carousel.itest.simulator.EvictionTimes;
import carousel.itest.simulator.LinkLayer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Settings of the nodes by their names in corosync.conf. What is not set follows from the token time-out as in Corosync. */
final class ScenarioSettings {
    private static final long MAX = 1_000_000_000;

    private static final long DEFAULT_TOKEN_MILLIS = 3000;
    private static final long DEFAULT_COEFFICIENT_MILLIS = 650;
    private static final long DEFAULT_QUARANTINE_MILLIS = 10_000;

    private final Map<String, Long> values = new TreeMap<>();
    private Parking parking = Parking.YES;
    private DetectionSetting detection = DetectionSetting.ADAPTIVE;

    void read(LineScanner words) throws PlanFormatException {
        String name = words.word("a setting");
        switch (name) {
            case "token",
                    "token_coefficient",
                    "quarantine_time",
                    "token_warning",
                    "token_retransmit",
                    "hold",
                    "join",
                    "send_join",
                    "consensus",
                    "merge",
                    "fail_recv_const",
                    "seqno_unchanged_const",
                    "heartbeat_failures_allowed",
                    "max_network_delay",
                    "window_size",
                    "max_messages",
                    "miss_count_const",
                    "netmtu" -> values.put(name, words.integer(name, 0, MAX));
            case "cancel_token_hold_on_retransmit" -> values.put(name, words.takeIf("yes") ? 1L : no(words));
            case "failure_detection" -> detection = ActionReader.detection(words);
            case "token_parking" -> parking = parking(words);
            default -> throw new PlanFormatException("unknown setting \"" + name + "\"");
        }
        words.end();
    }

    private static long no(LineScanner words) throws PlanFormatException {
        words.expect("no");
        return 0;
    }

    private static Parking parking(LineScanner words) throws PlanFormatException {
        String value = words.word("yes, no or mixed");
        return switch (value) {
            case "yes" -> Parking.YES;
            case "no" -> Parking.NO;
            case "mixed" -> Parking.MIXED;
            default -> throw new PlanFormatException("token_parking is \"" + value + "\"; use yes, no or mixed");
        };
    }

    Parking parking() {
        return parking;
    }

    void sendJoin(long millis) {
        values.put("send_join", millis);
    }

    LinkLayer linkLayer(
            int links,
            Set<Integer> daemons,
            Set<Integer> olderNodes,
            SortedMap<Integer, Long> votes,
            List<HostActions.Detection> changes) {
        Set<Integer> defaultNodes = new TreeSet<>(detection == DetectionSetting.DEFAULT ? votes.keySet() : Set.of());
        changes.stream()
                .filter(change -> change.setting() == DetectionSetting.DEFAULT)
                .forEach(change -> defaultNodes.add(change.node()));
        defaultNodes.removeAll(daemons);
        TotemSettings totem = of(1, votes.size(), true);
        long token = get("token", DEFAULT_TOKEN_MILLIS);
        long silence = values.containsKey("token_coefficient") ? effectiveTokenMillis(votes.size(), true) : token;
        return new LinkLayer(
                links,
                daemons,
                olderNodes,
                defaultNodes,
                votes,
                token,
                new EvictionTimes(
                        silence + get("consensus", 0),
                        totem.tokenMillis() + totem.consensusMillis(),
                        detection,
                        !changes.isEmpty()),
                get("quarantine_time", DEFAULT_QUARANTINE_MILLIS));
    }

    /** Adds the coefficient (totem-protocol 1). Without the link layer, a token that is set has none by default. */
    private long effectiveTokenMillis(int nodeCount, boolean hasLinkLayer) {
        long coefficient =
                get("token_coefficient", hasLinkLayer || !values.containsKey("token") ? DEFAULT_COEFFICIENT_MILLIS : 0);
        return get("token", DEFAULT_TOKEN_MILLIS) + coefficient * Math.max(0, nodeCount - 2);
    }

    TotemSettings of(int nodeId, int nodeCount, boolean hasLinkLayer) {
        long token = effectiveTokenMillis(nodeCount, hasLinkLayer);
        TotemSettings d = TotemSettings.defaults(nodeId, token);
        return new TotemSettings(
                nodeId,
                token,
                (int) get("token_warning", d.tokenWarningPercent()),
                get("token_retransmit", d.tokenRetransmitMillis()),
                get("hold", Math.max(14, d.holdMillis())),
                get("join", d.joinMillis()),
                get("send_join", d.sendJoinMillis()),
                get("consensus", d.consensusMillis()),
                get("merge", d.mergeMillis()),
                (int) get("fail_recv_const", d.failReceiveConst()),
                (int) get("seqno_unchanged_const", d.seqnoUnchangedConst()),
                (int) get("heartbeat_failures_allowed", d.heartbeatFailuresAllowed()),
                get("max_network_delay", d.maxNetworkDelayMillis()),
                (int) get("window_size", d.windowSize()),
                (int) get("max_messages", d.maxMessages()),
                (int) get("miss_count_const", d.missCountConst()),
                get("cancel_token_hold_on_retransmit", 0) == 1,
                (int) get("netmtu", d.netMtuBytes()),
                nodeId);
    }

    private long get(String name, long otherwise) {
        return values.getOrDefault(name, otherwise);
    }
}
