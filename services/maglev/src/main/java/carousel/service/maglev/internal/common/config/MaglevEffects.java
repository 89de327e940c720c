package carousel.service.maglev.internal.common.config;

import static carousel.api.config.ChangeEffect.disruptive;
import static carousel.api.config.ChangeEffect.harmless;

import carousel.api.config.ChangeEffect;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Predicts what a new corosync.conf does to floating addresses, virtual addresses and backends. */
final class MaglevEffects {
    private final List<ChangeEffect> effects = new ArrayList<>();
    private final NodeNames names;
    private final List<Integer> nodesBefore;
    private final List<Integer> nodesAfter;

    private MaglevEffects(ClusterConfiguration running, ClusterConfiguration next) {
        names = NodeNames.of(running);
        nodesBefore = running.nodes().stream().map(NodeConfiguration::nodeId).toList();
        nodesAfter = next.nodes().stream().map(NodeConfiguration::nodeId).toList();
    }

    /** Returns the effects. A rejected section has none, because the balancer then keeps its settings. */
    static List<ChangeEffect> of(ClusterConfiguration running, ClusterConfiguration next) {
        MaglevEffects comparison = new MaglevEffects(running, next);
        MaglevSettings before = parse(running.keys()).or(() -> parse(Map.of())).orElseThrow();
        parse(next.keys()).ifPresent(after -> comparison.compare(before, after));
        return comparison.effects;
    }

    private static Optional<MaglevSettings> parse(Map<String, String> keys) {
        try {
            return Optional.of(ConfigurationParser.parse(MapKeys.ofFile(keys)));
        } catch (InvalidConfigurationException e) {
            return Optional.empty();
        }
    }

    private void compare(MaglevSettings before, MaglevSettings after) {
        match(
                before.floating(),
                after.floating(),
                FloatingSettings::name,
                added -> effects.add(harmless(describe(added) + " starts on one node.")),
                removed -> effects.add(disruptive(describe(removed) + " is released.")),
                this::compareFloating);
        match(
                before.addresses(),
                after.addresses(),
                MaglevEffects::describe,
                added -> effects.add(harmless(describe(added) + " starts.")),
                removed -> effects.add(disruptive(describe(removed) + " stops.")),
                (old, now) -> {
                    if (!old.pool().equals(now.pool())) {
                        effects.add(disruptive(describe(now) + " moves to the pool " + now.pool() + "."));
                    }
                });
        match(
                before.pools().values(),
                after.pools().values(),
                PoolSettings::name,
                added -> {},
                removed -> {},
                this::comparePool);
        if (before.addresses().isEmpty() || after.addresses().isEmpty()) {
            return;
        }
        for (int node : nodesBefore) {
            if (before.isBalancer(node) && !after.isBalancer(node)) {
                effects.add(disruptive("The balancer on " + names.name(node) + " stops forwarding."));
            }
        }
        if (!before.hashKey().equals(after.hashKey())) {
            effects.add(disruptive("Flows that a balancer does not remember move to other backends."));
        }
    }

    private void compareFloating(FloatingSettings old, FloatingSettings now) {
        String subject = "Floating address " + now.name();
        match(
                addresses(old),
                addresses(now),
                AddressText::of,
                added -> effects.add(harmless(subject + " gains " + AddressText.of(added) + ".")),
                removed -> effects.add(disruptive(subject + " releases " + AddressText.of(removed) + ".")),
                (same, address) -> {});
        if (!old.interfaces().equals(now.interfaces())) {
            effects.add(disruptive(subject + " may move to another interface."));
        }
        // Whether the address survives the removal of a node depends on the spares, so the offers answer that.
        for (int node : nodesBefore) {
            if (old.priority(node) > 0 && now.priority(node) == 0 && nodesAfter.contains(node)) {
                effects.add(disruptive(subject + " moves if " + names.name(node) + " owns it."));
            }
        }
        boolean mayPreferOtherNode =
                old.preemption().isForAllNodes() != now.preemption().isForAllNodes()
                        || nodesAfter.stream().anyMatch(node -> changesRank(node, old, now))
                        || !weightedChecks(old).equals(weightedChecks(now));
        if (now.preempt() && mayPreferOtherNode) {
            effects.add(disruptive(subject + " moves to the working node with the highest priority."));
        }
        if (now.isWhole() && !old.isWhole()) {
            effects.add(disruptive(subject + " is released unless its owner can serve every address."));
        }
        boolean needsOtherApplication =
                !now.application().isEmpty() && !now.application().equals(old.application());
        if (needsOtherApplication) {
            effects.add(disruptive(subject + " is released unless its owner runs " + now.application() + "."));
        }
        if (now.checks().stream()
                .anyMatch(check -> check.isRequired() && !old.checks().contains(check))) {
            effects.add(disruptive(subject + " is released unless its owner passes the new checks."));
        }
    }

    /** Compares the settings of one node. A key with a name gains its effect when that node joins. */
    private boolean changesRank(int node, FloatingSettings old, FloatingSettings now) {
        if (!nodesBefore.contains(node) && now.priority(node) == 0) {
            return false;
        }
        return old.priority(node) != now.priority(node)
                || old.preemption().nodeIds().contains(node)
                        != now.preemption().nodeIds().contains(node);
    }

    private static List<FloatingSettings.TrackedCheck> weightedChecks(FloatingSettings floating) {
        return floating.checks().stream().filter(check -> !check.isRequired()).toList();
    }

    private void comparePool(PoolSettings old, PoolSettings now) {
        Function<BackendSettings, String> subject = backend -> "Backend " + backend.name() + " of pool " + now.name();
        match(
                old.backends(),
                now.backends(),
                BackendSettings::name,
                added -> {
                    if (takesFlows(added)) {
                        effects.add(harmless(subject.apply(added) + " starts to get new flows."));
                    }
                },
                removed -> effects.add(disruptive(subject.apply(removed) + " is removed.")),
                (was, is) -> {
                    if (was.adminState() != AdminState.DISABLED && is.adminState() == AdminState.DISABLED) {
                        effects.add(disruptive(subject.apply(is) + " gets no more packets."));
                    } else if (!was.address().equals(is.address())
                            || was.port() != is.port()
                            || was.encapsulation() != is.encapsulation()) {
                        effects.add(disruptive(subject.apply(is) + " gets its packets by another path."));
                    } else if (takesFlows(was) != takesFlows(is)) {
                        effects.add(harmless(
                                subject.apply(is) + (takesFlows(is) ? " starts to get new flows." : " drains.")));
                    }
                });
        if (old.tableSize() != now.tableSize()) {
            effects.add(disruptive(
                    "Flows of pool " + now.name() + " that a balancer does not remember move to other backends."));
        }
    }

    private static boolean takesFlows(BackendSettings backend) {
        return backend.adminState() == AdminState.UP && backend.weight() > 0;
    }

    private static List<InetAddress> addresses(FloatingSettings floating) {
        return floating.addresses().stream()
                .map(FloatingSettings.Address::address)
                .toList();
    }

    private static String describe(FloatingSettings floating) {
        String addresses = addresses(floating).stream().map(AddressText::of).collect(Collectors.joining(", "));
        return "Floating address " + floating.name() + " (" + (addresses.isEmpty() ? "no address" : addresses) + ")";
    }

    private static String describe(VirtualAddress address) {
        String protocol = switch (address.protocol()) {
            case 6 -> "TCP";
            case 17 -> "UDP";
            case 132 -> "SCTP";
            default -> "any protocol";
        };
        return "Virtual address " + address.name() + " (" + AddressText.of(address.address()) + ", " + protocol
                + (address.port() == 0 ? "" : " port " + address.port()) + ")";
    }

    /** Pairs the elements of two collections by name, and passes each name's elements to one of the consumers. */
    private static <T> void match(
            Collection<T> before,
            Collection<T> after,
            Function<T, String> name,
            Consumer<T> added,
            Consumer<T> removed,
            BiConsumer<T, T> kept) {
        Map<String, T> unmatched = new TreeMap<>();
        before.forEach(element -> unmatched.put(name.apply(element), element));
        for (T element : after) {
            T old = unmatched.remove(name.apply(element));
            if (old == null) {
                added.accept(element);
            } else {
                kept.accept(old, element);
            }
        }
        unmatched.values().forEach(removed);
    }
}
