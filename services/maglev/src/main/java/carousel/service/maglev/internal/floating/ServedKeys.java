package carousel.service.maglev.internal.floating;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.internal.config.AddressText;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps a cmap key for each set of addresses that this node serves. The notify bundle tracks them. Thread-safe. */
final class ServedKeys {
    private static final String PREFIX = "runtime.maglev.served.";

    /** So many IPv6 addresses fit into one value. */
    private static final int MAX_ADDRESSES = 400;

    private @Nullable Icmap map;
    private Map<String, List<InetAddress>> served = Map.of();

    /** Writes the keys to a new map. */
    synchronized void bind(Icmap newMap) {
        map = newMap;
        write(newMap);
    }

    synchronized void update(Map<String, List<InetAddress>> now) {
        if (!now.equals(served)) {
            served = now;
            if (map != null) {
                write(map);
            }
        }
    }

    private void write(Icmap target) {
        target.entries(PREFIX).keySet().stream()
                .filter(key -> !served.containsKey(key.substring(PREFIX.length())))
                .forEach(target::delete);
        served.forEach((name, addresses) -> target.set(
                PREFIX + name,
                CmapValue.of(addresses.stream()
                        .limit(MAX_ADDRESSES)
                        .map(AddressText::of)
                        .collect(Collectors.joining(" ")))));
    }
}
