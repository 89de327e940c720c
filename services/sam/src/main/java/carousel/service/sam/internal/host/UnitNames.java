package carousel.service.sam.internal.host;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the real unit for a name in the key {@code unit}. That name may be an alias, which {@code systemctl disable}
 * deletes while the unit keeps running. The unit's drop-in therefore remembers the alias. The methods block.
 */
final class UnitNames {
    private UnitNames() {}

    /** Works like {@link Systemd#properties}, and adds {@code LoadState}. The property {@code Id} is the real name. */
    static List<Map<String, String>> properties(List<String> units, String names) throws IOException {
        String all = "LoadState," + names;
        List<Map<String, String>> found = new ArrayList<>(Systemd.properties(units, all));
        for (int i = 0; i < units.size(); i++) {
            Optional<String> real = "not-found".equals(found.get(i).get("LoadState"))
                    ? UnitDropIns.unitWithAlias(units.get(i))
                    : Optional.empty();
            if (real.isPresent()) {
                found.set(i, Systemd.properties(real.get(), false, all));
            }
        }
        return found;
    }

    /** Returns parts for {@code unit.sh} with the real name of each plain service. */
    static List<String> resolve(List<String> parts) throws IOException {
        List<String> services = parts.stream()
                .filter(part -> part.endsWith(".service") && !part.startsWith(UnitChain.CONTAINER))
                .toList();
        List<Map<String, String>> all = properties(services, "Id");
        return parts.stream()
                .map(part -> services.contains(part)
                        ? all.get(services.indexOf(part)).getOrDefault("Id", part)
                        : part)
                .toList();
    }
}
