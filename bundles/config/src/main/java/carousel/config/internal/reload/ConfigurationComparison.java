package carousel.config.internal.reload;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.InterfaceConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.config.ReloadPlan.KeyChange;
import carousel.api.config.ReloadPlan.LinkChange;
import carousel.api.internal.NodeNames;
import carousel.api.internal.RingEncryption;
import carousel.api.internal.config.AddressText;
import carousel.config.internal.check.ConfigurationMap;
import carousel.config.internal.grammar.Problems;
import carousel.text.net.SatelliteSection;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Compares the running configuration with a new one and checks that the changes are allowed at run time (config
 * reference 9).
 */
public final class ConfigurationComparison {
    private static final String RUNTIME_TOTEM = "runtime.config.totem.";

    private final ClusterConfiguration running;
    private final ClusterConfiguration next;
    private final SortedMap<Integer, NodeConfiguration> before;
    private final SortedMap<Integer, NodeConfiguration> after;

    public ConfigurationComparison(ClusterConfiguration running, ClusterConfiguration read) {
        this.running = running;
        this.next = withKeptSettings(running, read);
        this.before = byId(running);
        this.after = byId(next);
    }

    /** Returns the new configuration with the running link ports and link mode, which a reload cannot change. */
    private static ClusterConfiguration withKeptSettings(ClusterConfiguration running, ClusterConfiguration read) {
        SortedMap<Integer, InterfaceConfiguration> interfaces = new TreeMap<>(read.interfaces());
        List<String> warnings = new ArrayList<>(read.warnings());
        interfaces.replaceAll((number, link) -> {
            InterfaceConfiguration open = running.interfaces().get(number);
            // A satellite's new port is rejected instead, because its parents already use that port.
            if (open == null || open.port() == link.port() || SatelliteSection.isSharedFile(read.keys())) {
                return link;
            }
            warnings.add("Link " + number + " stays on port " + open.port() + ": mcastport " + link.port()
                    + " takes effect when the link is removed and added again.");
            return link.withPort(open.port());
        });
        if (running.knet().policy() != read.knet().policy()) {
            warnings.add("totem.link_mode takes effect when the node restarts.");
        }
        return new ClusterConfiguration(
                read.file(),
                read.keys(),
                ConfigurationMap.withPorts(read.map(), interfaces),
                read.clusterName(),
                read.totem(),
                read.knet().withPolicy(running.knet().policy()),
                Collections.unmodifiableSortedMap(interfaces),
                read.nodes(),
                read.localPosition(),
                read.stateDirectory(),
                read.system(),
                read.logging(),
                read.quorum(),
                read.access(),
                List.copyOf(warnings),
                read.key());
    }

    private static SortedMap<Integer, NodeConfiguration> byId(ClusterConfiguration configuration) {
        return configuration.nodes().stream()
                .collect(Collectors.toMap(
                        NodeConfiguration::nodeId, Function.identity(), (first, second) -> first, TreeMap::new));
    }

    /** Rejects the changes that a running node cannot apply. */
    public void validate(Problems problems) throws ConfigurationException {
        int runningId = running.local().nodeId();
        if (next.local().nodeId() != runningId) {
            problems.plain("This node runs with nodeid " + runningId + ", which cannot be changed to "
                    + next.local().nodeId() + " at run-time");
        }
        // The balancers would take the vanished keys for a deletion, and a watchdog is opened only at the start.
        if (running.isWitness() != next.isWitness()) {
            problems.plain("The key witness of " + NodeNames.of(running).describe(runningId)
                    + " cannot change while that node runs. Stop the node, make the change, and start it again.");
        }
        if (running.key().isPresent() && !next.key().isPresent() && next.hasTlsLink()) {
            problems.plain("Links over tls need the cluster key: " + next.key().problem());
        }
        // A satellite ignores the cipher, because its connection always uses TLS.
        if (RingEncryption.isOn(running)
                && RingEncryption.isOffByOmission(next)
                && !SatelliteSection.isSharedFile(next.keys())) {
            problems.plain("The ring is encrypted, but the new file has no totem.crypto_cipher. To keep encryption, "
                    + RingEncryption.REMEDY + ". To turn it off, set \"crypto_cipher: none\".");
        }
        boolean interfaceChanged = false;
        for (int link : running.interfaces().keySet()) {
            for (NodeConfiguration node : running.nodes()) {
                NodeConfiguration same = after.get(node.nodeId());
                InetAddress old = node.addresses().get(link);
                InetAddress read = same == null ? null : same.addresses().get(link);
                if (old != null && read != null && !old.equals(read) && !isSatelliteOnAllAddresses(old, read)) {
                    problems.plain("new config has different address for link " + link + " (addr changed from "
                            + AddressText.of(old) + " to " + AddressText.of(read)
                            + "). Internal value was NOT changed.");
                    problems.note("The file gives " + NodeNames.of(running).describe(node.nodeId())
                            + " a different address on link " + link + " (" + AddressText.of(read) + " instead of "
                            + AddressText.of(old) + "), which running nodes cannot apply. Remove the node and join it"
                            + " again with the new address. To move all nodes, add a link and remove this one.");
                    interfaceChanged = true;
                } else if (old != null
                        && read == null
                        && same != null
                        && same.hostNames().containsKey(link)) {
                    // A mistyped name must not cut the link to an existing node.
                    problems.plain(
                            "failed to parse node address '" + same.hostNames().get(link) + "'");
                }
            }
            InterfaceConfiguration open =
                    Objects.requireNonNull(running.interfaces().get(link));
            InterfaceConfiguration read = next.interfaces().get(link);
            if (read != null && read.port() != open.port()) {
                problems.plain("This satellite listens on port " + open.port() + ". Restart it to use port "
                        + read.port() + ".");
            }
            if (read != null && !read.transport().equals(open.transport())) {
                problems.plain("New config has different knet transport for link " + link
                        + ". Internal value was NOT changed.");
                problems.note("The transport of link " + link + " cannot change from " + open.transport() + " to "
                        + read.transport() + ". Add a link with the new transport, and remove this one.");
                interfaceChanged = true;
            }
        }
        boolean noLinkRemains = Collections.disjoint(
                running.interfaces().keySet(), next.interfaces().keySet());
        if (noLinkRemains) {
            problems.plain("The new configuration removes all existing links; keep at least one.");
        }
        if (interfaceChanged || noLinkRemains) {
            problems.plain(
                    "Cannot configure new interface definitions: To reconfigure an interface it must be deleted and"
                            + " recreated. A working interface needs to be available to corosync at all times");
        }
        problems.throwIfAny();
    }

    /** Returns whether the addresses differ only because a satellite has gained or lost its entry's address. */
    private boolean isSatelliteOnAllAddresses(InetAddress old, InetAddress read) {
        return SatelliteSection.isSharedFile(next.keys()) && (old.isAnyLocalAddress() || read.isAnyLocalAddress());
    }

    public ReloadPlan change(List<String> notices) {
        return new ReloadPlan(
                running,
                next,
                keys(),
                notices,
                without(next.nodes(), before),
                without(running.nodes(), after),
                links(),
                totemKeys());
    }

    private static List<NodeConfiguration> without(
            List<NodeConfiguration> nodes, SortedMap<Integer, NodeConfiguration> others) {
        return nodes.stream().filter(node -> !others.containsKey(node.nodeId())).toList();
    }

    private SortedMap<String, KeyChange> keys() {
        SortedSet<String> names = new TreeSet<>(running.map().keySet());
        names.addAll(next.map().keySet());
        SortedMap<String, KeyChange> changes = new TreeMap<>();
        for (String name : names) {
            CmapValue old = running.map().get(name);
            CmapValue read = next.map().get(name);
            if (!Objects.equals(old, read)) {
                changes.put(name, new KeyChange(old, read));
            }
        }
        return Collections.unmodifiableSortedMap(changes);
    }

    private List<LinkChange> links() {
        List<LinkChange> changes = new ArrayList<>();
        before.forEach((nodeId, node) -> {
            NodeConfiguration same = after.get(nodeId);
            for (int link : node.addresses().keySet()) {
                if (same == null || !same.addresses().containsKey(link)) {
                    changes.add(new LinkChange(LinkChange.Kind.REMOVED, nodeId, link));
                }
            }
        });
        after.forEach((nodeId, node) -> {
            NodeConfiguration same = before.get(nodeId);
            for (int link : node.addresses().keySet()) {
                if (same == null || !same.addresses().containsKey(link)) {
                    changes.add(new LinkChange(LinkChange.Kind.ADDED, nodeId, link));
                } else if (nodeId != next.local().nodeId()
                        && (!Objects.equals(
                                        running.interfaces().get(link),
                                        next.interfaces().get(link))
                                || !interfaceOf(running, link).equals(interfaceOf(next, link)))) {
                    changes.add(new LinkChange(LinkChange.Kind.SETTINGS, nodeId, link));
                }
            }
        });
        return List.copyOf(changes);
    }

    /**
     * Returns the network interface of this node's address on a link, if that address is link-local. It must be
     * compared separately, because {@code InetAddress.equals} ignores it.
     */
    private static String interfaceOf(ClusterConfiguration configuration, int link) {
        InetAddress own = configuration.local().addresses().get(link);
        return own == null ? "" : AddressText.interfaceOf(own);
    }

    /**
     * Returns the totem keys whose effective values differ. This includes derived values, and excludes a key that was
     * only set to its default.
     */
    private SortedSet<String> totemKeys() {
        SortedSet<String> changed = new TreeSet<>();
        for (String key : keys().subMap(RUNTIME_TOTEM, RUNTIME_TOTEM + Character.MAX_VALUE)
                .keySet()) {
            String name = key.substring(RUNTIME_TOTEM.length());
            if (!name.startsWith("knet_") && !name.startsWith("interface.") && !name.equals("block_unlisted_ips")) {
                changed.add("totem." + name);
            }
        }
        return Collections.unmodifiableSortedSet(changed);
    }
}
