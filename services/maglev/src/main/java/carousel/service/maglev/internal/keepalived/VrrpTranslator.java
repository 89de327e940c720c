package carousel.service.maglev.internal.keepalived;

import static carousel.service.maglev.internal.keepalived.Translation.MAX_INTERVAL_MILLIS;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Translates VRRP instances into floating addresses. The instances of a sync group become one floating address. */
final class VrrpTranslator {
    /** The default of both keepalived and Carousel. */
    private static final int DEFAULT_PRIORITY = 100;

    private static final int MAX_PRIORITY = 255;

    /** These settings configure VRRP's own messages and election, which the ring replaces. */
    private static final String[] PROTOCOL_SETTINGS = {
        "state",
        "virtual_router_id",
        "advert_int",
        "version",
        "authentication",
        "unicast_src_ip",
        "unicast_peer",
        "mcast_src_ip",
        "native_ipv6"
    };

    private final Translation result;
    private final CheckTranslator checks;
    private final Map<String, String> checksByScript = new HashMap<>();

    VrrpTranslator(Translation result) {
        this.result = result;
        checks = new CheckTranslator(result);
    }

    /**
     * Translates the first file, and takes the priorities from all files.
     *
     * @param files the files of the nodes with the ids 1, 2 and so on
     */
    void translate(List<Statement> files) {
        Statement file = files.get(0);
        for (Statement script : file.takeAll("vrrp_script")) {
            checks.ofScript(script)
                    .ifPresent(check -> checksByScript.put(script.word(1), checks.add(script.word(1), check)));
        }
        List<Map<String, Statement>> instancesByNode =
                files.stream().map(VrrpTranslator::instancesByRouter).toList();
        Map<String, Statement> ungrouped = new LinkedHashMap<>();
        for (Statement instance : file.takeAll("vrrp_instance")) {
            if (ungrouped.putIfAbsent(instance.word(1), instance) != null) {
                result.note(instance, "Not translated. An earlier instance has the same name.");
                instance.skipBlock();
            }
        }
        for (Statement group : file.takeAll("vrrp_sync_group")) {
            List<Statement> instances = new ArrayList<>();
            for (Statement entry : entries(group, "group")) {
                entry.words()
                        .forEach(name ->
                                Optional.ofNullable(ungrouped.remove(name)).ifPresent(instances::add));
            }
            floating(group, instances, instancesByNode);
        }
        ungrouped.values().forEach(instance -> floating(instance, List.of(instance), instancesByNode));
    }

    private static Map<String, Statement> instancesByRouter(Statement file) {
        Map<String, Statement> instances = new HashMap<>();
        for (Statement instance : file.takeAll("vrrp_instance")) {
            instances.putIfAbsent(instance.word(1), instance);
            instances.putIfAbsent(routerKey(instance), instance);
        }
        return instances;
    }

    /** Identifies an instance in another server's file, where it may have another name. */
    private static String routerKey(Statement instance) {
        return instance.take("virtual_router_id")
                .map(id -> "router " + id.word(1))
                .orElse(instance.word(1));
    }

    private static List<Statement> entries(Statement block, String... keywords) {
        return block.takeAll(keywords).stream()
                .flatMap(list -> list.takeEntries().stream())
                .toList();
    }

    private void floating(Statement source, List<Statement> instances, List<Map<String, Statement>> instancesByNode) {
        Set<String> addresses = new LinkedHashSet<>();
        Set<String> interfaces = new LinkedHashSet<>();
        Set<String> checkNames = new LinkedHashSet<>(trackedChecks(source));
        for (Statement instance : instances) {
            instance.takeAll(PROTOCOL_SETTINGS).forEach(Statement::skipBlock);
            String device = interfaceOf(instance);
            for (Statement entry : entries(instance, "virtual_ipaddress", "virtual_ipaddress_excluded")) {
                addressWithPrefix(entry).ifPresent(addresses::add);
                interfaces.add(deviceOf(entry).orElse(device));
            }
            checkNames.addAll(trackedChecks(instance));
        }
        GeneratedSection keys = new GeneratedSection();
        if (addresses.isEmpty()) {
            result.note(source, "Not translated. It has no virtual address.");
        }
        if (addresses.isEmpty() || !result.setText(keys, "addr", source, String.join(" ", addresses))) {
            instances.forEach(Statement::skipBlock);
            return;
        }
        Statement first = instances.get(0);
        List<Optional<Statement>> counterparts = instancesByNode.stream()
                .map(ofNode -> Optional.ofNullable(ofNode.getOrDefault(first.word(1), ofNode.get(routerKey(first)))))
                .toList();
        if (interfaces.size() > 1) {
            result.note(
                    source,
                    "The addresses are on several interfaces. Each gets the interface whose subnet contains it.");
        } else if (!interfaces.contains("")) {
            if (interfaces.contains(interfaceOf(first))) {
                counterparts.forEach(
                        other -> other.map(VrrpTranslator::interfaceOf).ifPresent(interfaces::add));
            }
            result.setText(
                    keys, "interface", source, String.join(" ", interfaces).strip());
        }
        if (!checkNames.isEmpty()) {
            result.setText(keys, "check", source, String.join(" ", checkNames));
        }
        election(first, counterparts, keys);
        instances.forEach(instance -> instance.takeAll("priority", "preempt", "nopreempt", "preempt_delay"));
        result.maglev().section("floating").add(source.word(1), keys);
    }

    private void election(Statement instance, List<Optional<Statement>> counterparts, GeneratedSection keys) {
        // Only the settings of the node with the highest priority decide whether it takes an address back.
        Statement preferred = instance;
        int highest = 0;
        for (int i = 0; i < counterparts.size(); i++) {
            Optional<Statement> counterpart = counterparts.get(i);
            int priority = counterpart
                    .map(found -> result.takeInteger(found, 1, MAX_PRIORITY, "priority")
                            .orElse(DEFAULT_PRIORITY))
                    .orElse(0);
            keys.section("priority").set(Integer.toString(i + 1), priority);
            if (counterpart.isPresent() && priority > highest) {
                highest = priority;
                preferred = counterpart.get();
            }
        }
        keys.set("preempt", preferred.take("nopreempt").isPresent() ? "no" : "yes");
        result.takeMillis(preferred, "preempt_delay", 0, MAX_INTERVAL_MILLIS)
                .ifPresent(millis -> keys.set("preempt_delay_ms", millis));
        if (counterparts.size() == 1) {
            result.note("The priorities are those of node 1, and other nodes have " + DEFAULT_PRIORITY
                    + ". To import theirs too, pass the files of all servers in the order of their node ids.");
        }
    }

    private static String interfaceOf(Statement instance) {
        return instance.take("interface").map(setting -> setting.word(1)).orElse("");
    }

    private Optional<String> addressWithPrefix(Statement entry) {
        String[] parts = entry.word(0).split("/", 2);
        return result.address(entry, parts[0]).map(address -> parts.length == 1 ? address : address + "/" + parts[1]);
    }

    private Optional<String> deviceOf(Statement entry) {
        int index = entry.words().indexOf("dev");
        if (entry.words().size() > (index < 0 ? 1 : 3)) {
            result.note(entry, "Only the address and the option dev are translated.");
        }
        return index < 0 ? Optional.empty() : Optional.of(entry.word(index + 1));
    }

    private List<String> trackedChecks(Statement block) {
        List<String> names = new ArrayList<>();
        for (Statement entry : entries(block, "track_script")) {
            String name = checksByScript.get(entry.word(0));
            if (name == null) {
                result.note(entry, "Not tracked, because no vrrp_script of this name was translated.");
                continue;
            }
            names.add(name);
            if (entry.words().size() > 1) {
                checks.noteWeight(entry);
            }
        }
        return names;
    }
}
