package carousel.config.internal.check;

import carousel.api.internal.config.AddressText;
import carousel.config.internal.grammar.Problems;
import carousel.config.internal.host.HostSystem;
import carousel.text.net.SatelliteSection;
import carousel.text.net.SatelliteSection.Entry;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds this machine in the file that all satellites share. An IP address counts before the host name, because the
 * parents connect to the address, and a generated name such as {@code rack-2} can equal another machine's host name.
 */
final class LocalSatelliteFinder {
    private static final int MAX_NAMED_MATCHES = 5;

    /** Each lookup has its own thread, and a pattern can stand for thousands of names. */
    static final int MAX_CONCURRENT_LOOKUPS = 64;

    private final List<Entry> entries = new ArrayList<>();
    private final List<InetAddress> localAddresses;
    private final NameTable names;
    private final Problems problems;
    private boolean hasUnansweredName;

    /** Skips invalid subsections with a warning, as the parents do. */
    LocalSatelliteFinder(NavigableMap<String, String> keys, HostSystem host, NameTable names, Problems problems) {
        this.localAddresses = host.localAddresses();
        this.names = names;
        this.problems = problems;
        Map<Integer, Entry> byId = new HashMap<>();
        for (String section : SatelliteSection.subsections(keys)) {
            try {
                for (Entry entry : SatelliteSection.entries(section, keys)) {
                    Entry other = byId.putIfAbsent(entry.nodeId(), entry);
                    if (other != null) {
                        throw new IllegalArgumentException(
                                "nodeid " + entry.nodeId() + " is already used by satellite " + other.name());
                    }
                    entries.add(entry);
                }
            } catch (IllegalArgumentException e) {
                problems.note(SatelliteSection.PREFIX + section + ": " + e.getMessage());
            }
        }
    }

    /** Returns the only matching entry. Otherwise it adds an error, and returns null. */
    @Nullable
    Entry find(LocalName name) {
        List<Entry> matches = matches(name);
        if (matches.size() == 1) {
            return matches.get(0);
        }
        if (matches.isEmpty()) {
            reportNoMatch(name);
        } else {
            problems.plain("Several satellites match this machine: " + describe(matches)
                    + ". Correct the section satellites, or select one with --node NAME.");
        }
        return null;
    }

    /** Returns whether the entry has an IP address on which this machine can listen. */
    boolean canListenOn(Entry entry) {
        return hasLocalAddress(entry)
                || (!entry.address().isUnresolved()
                        && entry.address().getAddress().isLoopbackAddress());
    }

    private List<Entry> matches(LocalName name) {
        List<Entry> named = byHostName(entries, name.text());
        if (name.isGiven() && !named.isEmpty()) {
            return named;
        }
        List<Entry> addressed = filter(entries, this::hasLocalAddress);
        if (addressed.isEmpty()) {
            return named.isEmpty() ? byLookups() : named;
        }
        List<Entry> both = byHostName(addressed, name.text());
        return both.isEmpty() ? addressed : both;
    }

    private boolean hasLocalAddress(Entry entry) {
        return !entry.address().isUnresolved()
                && localAddresses.contains(entry.address().getAddress());
    }

    /** Tries {@code a.b.c}, {@code a.b} and {@code a}, and then any domain, as for a nodelist (config reference 6). */
    private static List<Entry> byHostName(List<Entry> candidates, String hostName) {
        String name = hostName;
        while (true) {
            List<Entry> found = byText(candidates, name);
            if (!found.isEmpty()) {
                return found;
            }
            int lastDot = name.lastIndexOf('.');
            if (lastDot < 0) {
                String prefix = normalise(name) + ".";
                return filter(
                        candidates,
                        entry -> entry.address().isUnresolved()
                                && normalise(host(entry)).startsWith(prefix));
            }
            name = name.substring(0, lastDot);
        }
    }

    private static List<Entry> byText(List<Entry> candidates, String text) {
        String wanted = normalise(text);
        List<Entry> found = filter(candidates, entry -> normalise(host(entry)).equals(wanted));
        return found.isEmpty() ? filter(candidates, entry -> entry.name().equalsIgnoreCase(wanted)) : found;
    }

    /** Returns the entries whose host names resolve to this machine. The result counts once the table is complete. */
    private List<Entry> byLookups() {
        List<Entry> named = filter(entries, entry -> entry.address().isUnresolved());
        if (named.isEmpty()) {
            return named;
        }
        // A reverse lookup usually finds the entry without a query for each satellite of the fleet.
        List<String> ownNames = localAddresses.stream()
                .filter(LocalSatelliteFinder::isRoutable)
                .flatMap(address -> names.name(address).stream())
                .toList();
        List<Entry> found = ownNames.stream()
                .flatMap(name -> byHostName(named, name).stream())
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        if (!found.isEmpty() || !names.isComplete()) {
            return found;
        }
        for (int i = 0; i < named.size(); i++) {
            if (i % MAX_CONCURRENT_LOOKUPS == 0 && (!names.isComplete() || hasUnansweredName)) {
                break;
            }
            Entry entry = named.get(i);
            if (names.addresses(host(entry)).stream().anyMatch(localAddresses::contains)) {
                found.add(entry);
            }
            hasUnansweredName |= names.isUnanswered(host(entry));
        }
        return found;
    }

    private void reportNoMatch(LocalName name) {
        String addresses = localAddresses.stream()
                .filter(LocalSatelliteFinder::isRoutable)
                .map(AddressText::of)
                .collect(Collectors.joining(", "));
        Runnable report = () -> problems.plain("No entry of the section satellites matches the name " + name.text()
                + " or an address of this machine (" + (addresses.isEmpty() ? "none yet" : addresses)
                + "). Add the machine on the parents and copy the output of \"carousel satellites config\" again,"
                + " or select an entry with --node NAME.");
        if (hasUnansweredName) {
            problems.note("no name server responds for the host names of the satellites");
        }
        // At boot, the service can start before the network has the right address or a name server. A waiting node
        // repeats its search every second, which must not flood a working name server.
        boolean hasFewNames =
                filter(entries, entry -> entry.address().isUnresolved()).size() <= MAX_CONCURRENT_LOOKUPS;
        if (addresses.isEmpty() || hasUnansweredName || hasFewNames) {
            problems.awaitingHostName(report);
        } else {
            report.run();
        }
    }

    private static String describe(List<Entry> matches) {
        return matches.stream()
                        .limit(MAX_NAMED_MATCHES)
                        .map(entry -> entry.name() + " (id " + entry.nodeId() + ", " + host(entry) + ")")
                        .collect(Collectors.joining(", "))
                + (matches.size() > MAX_NAMED_MATCHES ? " and " + (matches.size() - MAX_NAMED_MATCHES) + " more" : "");
    }

    private static boolean isRoutable(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress();
    }

    /** Returns the entry's host name or IP address. */
    static String host(Entry entry) {
        return entry.address().isUnresolved()
                ? entry.address().getHostString()
                : AddressText.of(entry.address().getAddress());
    }

    private static String normalise(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }

    private static List<Entry> filter(List<Entry> candidates, Predicate<Entry> condition) {
        return candidates.stream().filter(condition).toList();
    }
}
