package carousel.service.maglev.internal.common.agreement;

import carousel.api.internal.maglev.SharedFlows.Phase;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.maglev.internal.balancer.packet.selection.KnownFlow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A part of the sender's flows to draining backends. It is not part of the agreed state.
 *
 * <pre>
 * first u8, backends (pool string, name string, flows (key i64, phase u8, remaining seconds u16))
 * </pre>
 *
 * @param isFirst whether this part begins a new list, which replaces the sender's previous one
 */
public record FlowReport(boolean isFirst, List<KnownFlow> flows) implements BalancerMessages.Message {
    /** The phases by their number in a message. */
    private static final List<Phase> PHASES = List.of(Phase.SYN, Phase.OPEN, Phase.CLOSING, Phase.DATAGRAM);

    void write(Encoder output) {
        Map<List<String>, List<KnownFlow>> byBackend =
                flows.stream().collect(Collectors.groupingBy(flow -> List.of(flow.pool(), flow.backend())));
        output.putBoolean(isFirst).putInt(byBackend.size());
        byBackend.forEach((names, ofBackend) -> {
            names.forEach(output::putString);
            output.putInt(ofBackend.size());
            for (KnownFlow flow : ofBackend) {
                output.putLong(flow.key()).putByte(PHASES.indexOf(flow.phase())).putShort(flow.remainingSeconds());
            }
        });
    }

    static FlowReport read(Decoder input) {
        boolean isFirst = input.getBoolean();
        List<KnownFlow> flows = new ArrayList<>();
        for (int backends = input.getInt(); backends > 0; backends--) {
            String pool = BalancerMessages.text(input);
            String backend = BalancerMessages.text(input);
            for (int left = input.getInt(); left > 0; left--) {
                long key = input.getLong();
                int number = input.getUnsignedByte();
                if (number >= PHASES.size()) {
                    throw new IllegalArgumentException("unknown phase " + number);
                }
                Phase phase = PHASES.get(number);
                flows.add(new KnownFlow(
                        key, pool, backend, phase, Math.min(input.getUnsignedShort(), phase.lifetimeSeconds())));
            }
        }
        return new FlowReport(isFirst, flows);
    }
}
