package carousel.service.maglev.internal.common.control;

import carousel.api.internal.config.AddressText;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import carousel.service.maglev.internal.common.agreement.SlowStart;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.config.PoolKeys;
import carousel.text.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** An administrator's change of a backend's state or weight, independent of how the backend is declared. */
public final class BackendChange {
    private static final String STATE = "state";
    private static final String WEIGHT = "weight";

    /**
     * The effect of a change.
     *
     * @param keys the keys to set, or to delete if the value is empty
     * @param message describes the result to the user
     */
    record Plan(SortedMap<String, Optional<String>> keys, String message) {}

    private final String selector;
    private final String key;
    private final String value;
    private final boolean isDefault;

    private BackendChange(String selector, String key, String value, boolean isDefault) {
        this.selector = selector;
        this.key = key;
        this.value = value;
        this.isDefault = isDefault;
    }

    /** {@code selector} is a backend's name or address, optionally after {@code POOL/}. */
    public static BackendChange drain(String selector) {
        return new BackendChange(selector, STATE, "draining", false);
    }

    public static BackendChange disable(String selector) {
        return new BackendChange(selector, STATE, "disabled", false);
    }

    public static BackendChange enable(String selector) {
        return new BackendChange(selector, STATE, "up", true);
    }

    /**
     * Returns a change of the weight.
     *
     * @throws IllegalArgumentException if the weight is invalid
     */
    public static BackendChange weight(String selector, String weight) {
        int number = weight.matches("[0-9]{1,9}") ? Integer.parseInt(weight) : -1;
        if (number < 0 || number > MaglevTable.MAX_WEIGHT) {
            throw new IllegalArgumentException("The weight is \"" + Printable.of(weight)
                    + "\", expected a number from 0 to " + MaglevTable.MAX_WEIGHT + ".");
        }
        return new BackendChange(selector, WEIGHT, Integer.toString(number), number == 1);
    }

    /**
     * Translates the change into keys.
     *
     * @throws IllegalArgumentException if no backend matches
     */
    Plan plan(MaglevSettings configuration, SortedMap<String, String> keys) {
        SortedMap<String, Optional<String>> changes = new TreeMap<>();
        List<String> lines = new ArrayList<>();
        for (PoolSettings pool : configuration.pools().values()) {
            String listKey = "pool." + pool.name() + ".backends";
            List<String> listed = PoolKeys.listedNames(keys.getOrDefault(listKey, ""));
            for (BackendSettings backend : selected(pool)) {
                String ownKey = "pool." + pool.name() + ".backend." + backend.name() + "." + key;
                if (isDefault && listed.contains(backend.name())) {
                    // A remaining key would keep the backend in the pool after its removal from the list.
                    changes.put(ownKey, Optional.empty());
                } else {
                    changes.put(ownKey, Optional.of(value));
                }
                lines.add(describe(pool, backend));
            }
        }
        if (lines.isEmpty()) {
            throw new IllegalArgumentException("There is no backend \"" + Printable.of(selector)
                    + "\". Run \"carousel maglev\" to list the backends.");
        }
        return new Plan(changes, String.join("\n", lines));
    }

    private List<BackendSettings> selected(PoolSettings pool) {
        String inPool = selector.startsWith(pool.name() + "/")
                ? selector.substring(pool.name().length() + 1)
                : selector;
        String address = PoolKeys.canonical(inPool);
        return pool.backends().stream()
                .filter(backend -> backend.name().equals(inPool)
                        || AddressText.of(backend.address()).equals(address))
                .toList();
    }

    private String describe(PoolSettings pool, BackendSettings backend) {
        boolean staysIdle = key.equals(STATE) && isDefault && backend.weight() == 0;
        return SlowStart.name(pool, backend) + ": " + key + " " + value
                + (staysIdle ? ", but it gets no new flows while its weight is 0" : "");
    }
}
