package carousel.service.maglev.internal;

import carousel.api.config.AddressText;
import carousel.api.maglev.Backend;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Pool;
import carousel.api.maglev.VirtualAddress;
import carousel.service.maglev.internal.control.MaglevService.Report;
import carousel.text.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Formats the virtual addresses, the backends and any problems. */
record StateView(ForwardingState state, Report report, Map<String, String> problems, Map<String, Long> counters) {
    String text() {
        StringBuilder text = new StringBuilder("epoch " + state.epoch() + "\n");
        if (state.addresses().isEmpty()) {
            text.append(
                    "This node does not forward packets: it has no maglev.tunnel.ID key, or no virtual address is configured.\n");
        }
        problems()
                .forEach((plane, message) ->
                        text.append(plane).append(": ").append(message).append('\n'));
        if (!report.problem().isEmpty()) {
            text.append("Configuration not applied: ").append(report.problem()).append('\n');
        }
        TextTable addresses = new TextTable("ADDRESS", "PORT", "PROTOCOL", "NAME", "POOL", "PACKETS");
        for (VirtualAddress address : state.addresses()) {
            addresses.row(
                    AddressText.of(address.address()),
                    address.port() == 0 ? "any" : address.port(),
                    protocol(address),
                    address.name(),
                    address.pool(),
                    counters.getOrDefault("vip." + address.name() + ".packets", 0L));
        }
        TextTable backends = new TextTable("POOL", "BACKEND", "STATE", "SLOTS", "TUNNEL");
        for (Pool pool : new TreeMap<>(state.pools()).values()) {
            int[] slots = slots(pool);
            for (int i = 0; i < slots.length; i++) {
                Backend backend = pool.backends().get(i);
                backends.row(pool.name(), backend.name(), stateOf(pool, backend), slots[i], encapsulation(backend));
            }
        }
        return text + "\n" + addresses + "\n\n" + backends;
    }

    private static String protocol(VirtualAddress address) {
        return switch (address.protocol()) {
            case 0 -> "any";
            case 6 -> "tcp";
            case 17 -> "udp";
            case 132 -> "sctp";
            default -> Integer.toString(address.protocol());
        };
    }

    private static int[] slots(Pool pool) {
        int[] slots = new int[pool.backends().size()];
        for (int slot = 0; slot < pool.table().size(); slot++) {
            slots[pool.table().backend(slot)]++;
        }
        return slots;
    }

    private String stateOf(Pool pool, Backend backend) {
        Integer step = report.steps().get(pool.name() + "/" + backend.name());
        return text(backend.state()) + (step == null ? "" : ", " + step + "0 %");
    }

    static String text(Backend.State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private static String encapsulation(Backend backend) {
        return backend.encapsulation().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("epoch", state.epoch());
        json.put("problem", report.problem());
        json.put("planes", problems);
        List<Object> addresses = new ArrayList<>();
        for (VirtualAddress address : state.addresses()) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("name", address.name());
            one.put("addr", AddressText.of(address.address()));
            one.put("proto", protocol(address));
            one.put("port", address.port());
            one.put("pool", address.pool());
            addresses.add(one);
        }
        json.put("vips", addresses);
        List<Object> backends = new ArrayList<>();
        for (Pool pool : new TreeMap<>(state.pools()).values()) {
            int[] slots = slots(pool);
            for (int i = 0; i < slots.length; i++) {
                Backend backend = pool.backends().get(i);
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("pool", pool.name());
                one.put("name", backend.name());
                one.put("addr", AddressText.of(backend.address()));
                one.put("state", text(backend.state()));
                one.put("step", report.steps().getOrDefault(pool.name() + "/" + backend.name(), 10));
                one.put("slots", slots[i]);
                one.put("encap", encapsulation(backend));
                backends.add(one);
            }
        }
        json.put("backends", backends);
        return json;
    }
}
