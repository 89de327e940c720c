package carousel.knet.internal;

import carousel.knet.internal.provider.ProviderOrigin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Services of one type in OSGi order: highest ranking first, then oldest first. However, a later version of a bundle
 * precedes the earlier ones. Thread-safe.
 */
final class RankedProviders<T> {
    private static final String RANKING = "service.ranking";
    private static final String ID = "service.id";

    private record Entry<T>(T provider, int ranking, long id, ProviderOrigin origin) {}

    private final List<Entry<T>> entries = new ArrayList<>();

    synchronized void add(T provider, Map<String, Object> properties, ProviderOrigin origin) {
        int ranking = properties.get(RANKING) instanceof Integer number ? number : 0;
        long id = properties.get(ID) instanceof Long number ? number : Long.MAX_VALUE;
        entries.add(new Entry<>(provider, ranking, id, origin));
        entries.sort(
                Comparator.comparingInt((Entry<T> entry) -> -entry.ranking()).thenComparingLong(Entry::id));
    }

    @SuppressWarnings("ReferenceEquality") // services are compared by identity, not by equals
    synchronized void remove(T provider) {
        entries.removeIf(entry -> entry.provider() == provider);
    }

    /** Returns the providers, and adds their origins to the map. */
    synchronized List<T> bestFirst(IdentityHashMap<Object, ProviderOrigin> origins) {
        entries.forEach(entry -> origins.put(entry.provider(), entry.origin()));
        List<Entry<T>> ordered = new ArrayList<>();
        for (Entry<T> entry : entries) {
            int index = 0;
            while (index < ordered.size()
                    && !entry.origin().succeeds(ordered.get(index).origin())) {
                index++;
            }
            ordered.add(index, entry);
        }
        return ordered.stream().map(Entry::provider).toList();
    }
}
