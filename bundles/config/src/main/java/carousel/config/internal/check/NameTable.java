package carousel.config.internal.check;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.text.net.AddressLiteral;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * The host names and addresses known during the validation of a file. Lookups here never block. An unknown entry is
 * recorded as missing, {@link NameLookup} resolves all missing entries, and the file is then validated again.
 */
public final class NameTable {
    private final Map<String, List<InetAddress>> addresses = new HashMap<>();
    private final Map<InetAddress, Optional<String>> names = new HashMap<>();
    private final Set<String> unanswered = new HashSet<>();
    private final Set<String> kept = new HashSet<>();
    private final Set<String> missingAddresses = new LinkedHashSet<>();
    private final Set<InetAddress> missingNames = new LinkedHashSet<>();

    /**
     * Creates a table with the addresses that a running node uses. When a single configuration key is changed at run
     * time, the node thus keeps these addresses, even if the host names now resolve differently.
     */
    public static NameTable of(ClusterConfiguration running) {
        NameTable table = new NameTable();
        List<NodeEntry> entries = NodeEntries.of(ConfigurationKeys.of(running)).stream()
                .filter(entry -> !entry.addresses().isEmpty())
                .toList();
        for (int i = 0; i < entries.size(); i++) {
            SortedMap<Integer, InetAddress> found = running.nodes().get(i).addresses();
            entries.get(i).addresses().forEach((link, name) -> {
                InetAddress address = found.get(link);
                if (address != null) {
                    table.setAddresses(name, List.of(address));
                }
            });
        }
        return table;
    }

    /**
     * Takes over the current addresses of the host names that a running node tracks. A configuration change thus neither
     * waits for these names nor fails because one of them has moved.
     */
    public void keepTrackedNames(ClusterConfiguration running) {
        for (NodeConfiguration node : running.nodes()) {
            node.hostNames().forEach((link, name) -> {
                InetAddress address = node.addresses().get(link);
                setAddresses(name, address == null ? List.of() : List.of(address));
                kept.add(name);
            });
        }
    }

    /** Returns whether a name's addresses come from {@link #keepTrackedNames}. */
    boolean isKept(String name) {
        return kept.contains(name);
    }

    /**
     * Returns the addresses of a host name or address literal. If the name is unknown, records it as missing and
     * returns an empty list.
     */
    List<InetAddress> addresses(String text) {
        if (!AddressLiteral.isHostName(text)) {
            InetAddress literal = AddressLiteral.parse(text);
            return literal == null ? List.of() : List.of(literal);
        }
        List<InetAddress> known = addresses.get(text);
        if (known == null) {
            missingAddresses.add(text);
            return List.of();
        }
        return known;
    }

    /** Returns the name of an address. If it is unknown, records the address as missing and returns empty. */
    Optional<String> name(InetAddress address) {
        Optional<String> known = names.get(address);
        if (known == null) {
            missingNames.add(address);
            return Optional.empty();
        }
        return known;
    }

    /** Returns whether the lookup got no answer, so that it is unknown whether the name exists. */
    boolean isUnanswered(String name) {
        return unanswered.contains(name);
    }

    /** Returns whether every name and address requested so far has been looked up. */
    public boolean isComplete() {
        return missingAddresses.isEmpty() && missingNames.isEmpty();
    }

    /** Returns the names that still need a lookup. */
    Set<String> missingAddresses() {
        return Set.copyOf(missingAddresses);
    }

    /** Returns the addresses that still need a reverse lookup. */
    Set<InetAddress> missingNames() {
        return Set.copyOf(missingNames);
    }

    /** Stores the addresses of a name. An empty list means that the name does not exist. */
    void setAddresses(String name, List<InetAddress> found) {
        addresses.put(name, List.copyOf(found));
        missingAddresses.remove(name);
    }

    void setName(InetAddress address, Optional<String> found) {
        names.put(address, found);
        missingNames.remove(address);
    }

    /** Marks all entries that are still missing as unresolved, because their lookups got no answer. */
    void markMissingAsUnanswered() {
        missingAddresses.forEach(name -> addresses.put(name, List.of()));
        unanswered.addAll(missingAddresses);
        missingAddresses.clear();
        missingNames.forEach(address -> names.put(address, Optional.empty()));
        missingNames.clear();
    }
}
