package carousel.service.maglev.internal.balancer.firewall;

import carousel.service.maglev.internal.balancer.nat.Netfilter;
import carousel.service.maglev.internal.balancer.nat.Nft;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * An nftables table that counts the packets of each passage before and after all other chains of the forward hook,
 * including those of legacy iptables. It drops the probes that pass, and changes nothing else. Of TCP, it counts only
 * the packets with SYN, because a firewall may pass the established connections and drop the new ones.
 *
 * @param matches see {@link Passage#match}
 */
record WatchTable(String device, List<String> matches) {
    static final String SUFFIX = "_watch";

    private static final int PRIORITY = 1_000_000;

    /** The packets that have entered the hook, and those that have passed it. */
    record Count(long entered, long passed) {
        Count minus(Count earlier) {
            return new Count(entered - earlier.entered, passed - earlier.passed);
        }
    }

    record Counts(Count clients, Count probes) {}

    String name() {
        return "carousel_" + device.replaceAll("\\W", "_") + SUFFIX;
    }

    private String deleteScript() {
        return "add table inet " + name() + "\ndelete table inet " + name() + "\n";
    }

    /** Deletes the table if it exists. */
    void delete() throws IOException {
        if (!Netfilter.counters(name()).isEmpty()) {
            Nft.run(deleteScript());
        }
    }

    /** Returns the rules as nft prints them, or an empty string if the table does not exist. */
    String list() throws IOException {
        return Netfilter.counters(name()).isEmpty() ? "" : Nft.run("list table inet " + name() + "\n");
    }

    /** Creates or replaces the table. */
    void write() throws IOException {
        Nft.run(deleteScript() + "table inet " + name() + " {\n" + chain("entered", -PRIORITY, "accept")
                + chain("passed", PRIORITY, "drop") + "}\n");
    }

    private String chain(String name, int priority, String probeVerdict) {
        StringBuilder counters = new StringBuilder();
        StringBuilder clients = new StringBuilder();
        StringBuilder probes = new StringBuilder();
        for (int i = 0; i < matches.size(); i++) {
            counters.append("counter clients_%1$s_%2$s {\n}\ncounter probes_%1$s_%2$s {\n}\n".formatted(name, i));
            clients.append("%s counter name clients_%s_%s accept\n".formatted(matches.get(i), name, i));
            probes.append("%s counter name probes_%s_%s %s\n".formatted(matches.get(i), name, i, probeVerdict));
        }
        return counters + """
                chain probes_%1$s {
                %2$s}
                chain %1$s {
                type filter hook forward priority %3$s;
                tcp flags & syn == 0 accept
                iifname "%4$s" ip ttl 1 goto probes_%1$s
                iifname "%4$s" ip6 hoplimit 1 goto probes_%1$s
                %5$s}
                """.formatted(name, probes, priority, device, clients);
    }

    /** Returns the counts of each passage, or an empty list if another program has deleted the table. */
    List<Counts> read() throws IOException {
        Map<String, Netfilter.Counter> counters = Netfilter.counters(name());
        List<Counts> counts = new ArrayList<>();
        for (int i = 0; i < matches.size() && !counters.isEmpty(); i++) {
            counts.add(new Counts(count(counters, "clients", i), count(counters, "probes", i)));
        }
        return counts;
    }

    private static Count count(Map<String, Netfilter.Counter> counters, String kind, int index) {
        Netfilter.Counter none = new Netfilter.Counter(0, 0);
        return new Count(
                counters.getOrDefault(kind + "_entered_" + index, none).packets(),
                counters.getOrDefault(kind + "_passed_" + index, none).packets());
    }
}
