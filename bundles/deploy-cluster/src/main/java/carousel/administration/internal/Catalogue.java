package carousel.administration.internal;

import carousel.administration.internal.CatalogueEntry.Deployed;
import carousel.administration.internal.CatalogueEntry.Setting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The desired state of all nodes: deployed bundles and shared settings. Catalogues that have merged the same entries
 * are equal, whatever the order of merging.
 */
final class Catalogue {
    /** The maximum encoded size of the catalogue, which must fit in one message. */
    static final int MAX_BYTES = 256 * 1024;

    private final SortedMap<String, CatalogueEntry> entries = new TreeMap<>();

    /** Adopts the entries that are newer than the known ones, and returns them. */
    synchronized List<CatalogueEntry> merge(List<? extends CatalogueEntry> offered) {
        List<CatalogueEntry> adopted = new ArrayList<>();
        for (CatalogueEntry entry : offered) {
            CatalogueEntry known = entries.get(entry.subject());
            if (known == null || entry.revision().isAfter(known.revision())) {
                entries.put(entry.subject(), entry);
                adopted.add(entry);
            }
        }
        return adopted;
    }

    /** Returns all entries, including those that mark removals. */
    synchronized List<CatalogueEntry> entries() {
        return List.copyOf(entries.values());
    }

    Catalogue with(List<? extends CatalogueEntry> changes) {
        Catalogue copy = new Catalogue();
        copy.merge(entries());
        copy.merge(changes);
        return copy;
    }

    void requireCapacity(List<? extends CatalogueEntry> changes) throws AdministrationException {
        int bytes = CatalogueEntry.encode(with(changes).entries()).remaining();
        if (bytes > MAX_BYTES) {
            throw new AdministrationException("The shared settings and bundle names would take " + bytes
                    + " bytes, expected at most " + MAX_BYTES
                    + ". Remove settings with \"carousel config unset\", or keep large values in files.");
        }
    }

    long latestMillis() {
        return entries().stream()
                .mapToLong(entry -> entry.revision().millis())
                .max()
                .orElse(0);
    }

    /** Returns the deployed bundles in order of deployment. */
    List<Deployed> bundles() {
        return present(Deployed.class)
                .sorted(Comparator.comparingLong(bundle -> bundle.revision().millis()))
                .toList();
    }

    Optional<Deployed> bundle(String name) {
        return present(Deployed.class)
                .filter(bundle -> bundle.name().equals(name))
                .findAny();
    }

    List<Setting> settings() {
        return present(Setting.class).toList();
    }

    /** Returns the properties by PID for a node in these node groups. Later groups override earlier ones. */
    Map<String, Map<String, String>> configurations(List<String> groups) {
        Map<String, Map<String, String>> configurations = new TreeMap<>();
        for (String group : groups) {
            for (Setting setting : settings()) {
                if (setting.group().equals(group)) {
                    configurations
                            .computeIfAbsent(setting.pid(), pid -> new TreeMap<>(String.CASE_INSENSITIVE_ORDER))
                            .put(setting.key(), setting.value());
                }
            }
        }
        return configurations;
    }

    private <T extends CatalogueEntry> Stream<T> present(Class<T> kind) {
        return entries().stream()
                .filter(entry -> kind.isInstance(entry) && !entry.isRemoved())
                .map(kind::cast);
    }
}
