package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.BackendId;
import carousel.api.internal.maglev.DropReason;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Reads the XDP program's counters under the names of {@link carousel.api.internal.maglev.DataPlane#counters}. */
final class Counters {
    private final KernelState state;
    private final Map<String, Long> counters = new TreeMap<>();
    private long received;
    private long sent;
    private long sentBytes;

    private Counters(KernelState state) {
        this.state = state;
    }

    static Map<String, Long> of(KernelState state) throws IOException {
        Counters counters = new Counters(state);
        counters.addresses();
        counters.backends();
        counters.drops();
        counters.counters.put("io.rx_packets", counters.received);
        counters.counters.put("io.tx_packets", counters.sent);
        counters.counters.put("io.tx_bytes", counters.sentBytes);
        return counters.counters;
    }

    private void addresses() throws IOException {
        for (Map.Entry<Integer, String> address : state.addressNames().entrySet()) {
            long[] values = state.addressCounters(address.getKey());
            String prefix = "vip." + address.getValue() + ".";
            long packets = values[0];
            long selected = values[3];
            counters.put(prefix + "packets", packets);
            counters.put(prefix + "bytes", values[1]);
            counters.put(prefix + "new_flows", values[2]);
            counters.put(prefix + "conn_hit", packets - selected);
            counters.put(prefix + "conn_miss", selected);
            counters.put(prefix + "conn_full", values[4]);
            counters.put(prefix + "conn_expired", values[5]);
            counters.put(prefix + "flood_bypass", values[6]);
            counters.put(prefix + "drop." + DropReason.NO_BACKEND.text(), values[7]);
            received += packets + values[7];
            sent += packets;
            sentBytes += values[1];
        }
    }

    private void backends() throws IOException {
        for (Map.Entry<Integer, BackendId> member : state.members().entrySet()) {
            long[] values = state.memberCounters(member.getKey());
            String prefix = "backend." + member.getValue().pool() + "."
                    + member.getValue().name() + ".";
            counters.put(prefix + "packets", values[0]);
            counters.put(prefix + "bytes", values[1]);
            counters.put(prefix + "new_flows", values[2]);
            counters.put(prefix + "active_flows", state.memberFlows(member.getKey()));
        }
    }

    private void drops() throws IOException {
        for (int row = 0; row < Outcome.ALL.size(); row++) {
            DropReason reason = Outcome.ALL.get(row).reason();
            if (reason != null && reason != DropReason.NO_BACKEND) { // NO_BACKEND is counted per address
                long dropped = state.program().sums("outcomes", row, Long.BYTES, 1)[0];
                counters.put("drop." + reason.text(), dropped);
                received += dropped;
            }
        }
    }
}
