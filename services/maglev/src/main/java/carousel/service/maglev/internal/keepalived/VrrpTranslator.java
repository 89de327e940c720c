package carousel.service.maglev.internal.keepalived;

import static carousel.service.maglev.internal.keepalived.Translation.MAX_INTERVAL_MILLIS;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Translates VRRP instances into floating addresses. The instances of a sync group become one floating address. */
final class VrrpTranslator {
    /** The default of both keepalived and Carousel. */
    private static final int DEFAULT_PRIORITY = 100;

    static final String ONE_FILE = "The priorities are those of node 1. Other nodes have " + DEFAULT_PRIORITY
            + ", so the preferred owner may change. Pass the files of all servers in the order of their node ids.";

    private static final int MAX_PRIORITY = 255;
    private static final int MAX_GARP_REPEAT = 100;

    /** These settings configure VRRP's own messages, which the ring replaces, or name what Carousel always does. */
    private static final String[] IMPLIED_SETTINGS = {
        "virtual_router_id",
        "advert_int",
        "version",
        "authentication",
        "unicast_src_ip",
        "unicast_peer",
        "mcast_src_ip",
        "native_ipv6",
        "accept",
        "preempt",
        "promote_secondaries"
    };

    /** One server's settings for the election. A server without the instance has the priority 0. */
    private record Candidate(int priority, boolean preempts, int delayMillis) {}

    private final Translation result;
    private final Statement file;
    private final List<InstanceIndex> instancesByNode;
    private final TrackerTranslator trackers;
    private final NotifyTranslator notifications;

    /** {@code files} are those of the nodes with the ids 1, 2 and so on. */
    VrrpTranslator(Translation result, Commands commands, List<Statement> files) {
        this.result = result;
        file = files.get(0);
        instancesByNode = files.stream().map(InstanceIndex::new).toList();
        trackers = new TrackerTranslator(result, new CheckTranslator(result, commands), file);
        notifications = new NotifyTranslator(result, commands);
    }

    /** Translates the first file, and takes the priorities, interfaces and preemption from all files. */
    void translate() {
        Map<String, Statement> ungrouped = new LinkedHashMap<>();
        for (Statement instance : file.takeAll("vrrp_instance")) {
            if (ungrouped.putIfAbsent(instance.word(1), instance) != null) {
                result.note(instance, "An earlier instance has the same name, so no node serves these addresses.");
                instance.skipBlock();
            }
        }
        for (Statement group : file.takeAll("vrrp_sync_group")) {
            List<Statement> instances = group.takeAll("group").stream()
                    .flatMap(list -> list.takeEntries().stream())
                    .flatMap(entry -> entry.words().stream())
                    .flatMap(name -> Optional.ofNullable(ungrouped.remove(name)).stream())
                    .toList();
            if (instances.isEmpty()) {
                result.remark(group, "It lists no instance, so keepalived ignores it too.");
                group.skipBlock();
            } else {
                floating(group, instances);
            }
        }
        ungrouped.values().forEach(instance -> floating(instance, List.of(instance)));
        trackers.finish();
    }

    /** Returns the instance in the file of each node. */
    private List<Optional<Statement>> counterparts(Statement instance) {
        return instancesByNode.stream()
                .map(index -> index.counterpart(instance, instancesByNode.get(0)))
                .toList();
    }

    private void floating(Statement source, List<Statement> instances) {
        AddressTranslator addresses = new AddressTranslator(result);
        for (Statement instance : instances) {
            instance.takeAll(IMPLIED_SETTINGS).forEach(Statement::skipBlock);
            addresses.add(
                    instance,
                    counterparts(instance).stream().flatMap(Optional::stream).toList());
        }
        List<Statement> blocks =
                Stream.concat(Stream.of(source), instances.stream()).distinct().toList();
        boolean hasEffect = addresses.interfaceCount() > 0 || NotifyTranslator.hasScripts(blocks);
        if (addresses.areAllInvalid() || !hasEffect) {
            result.note(source, "It has nothing to serve. No owner is elected, and its scripts do not run.");
            blocks.forEach(Statement::skipBlock);
            return;
        }
        GeneratedSection keys = new GeneratedSection();
        addresses.write(source, keys);
        // Like a VRRP router, a server must be able to take over while it is alone.
        keys.set("quorum", "no");
        if (addresses.interfaceCount() > 1 || (blocks.size() > 1 && addresses.interfaceCount() > 0)) {
            keys.set("whole", "yes");
        }
        boolean usesWeights =
                source.take("sync_group_tracking_weight", "global_tracking").isPresent() || blocks.size() == 1;
        List<Statement> primaries = instances.stream()
                .flatMap(instance -> primaryWithoutAddress(instance, addresses).stream())
                .toList();
        trackers.translate(blocks, primaries, addresses.interfaces(), usesWeights, keys);
        List<List<Candidate>> elections =
                instances.stream().map(this::candidates).toList();
        if (elections.stream().distinct().count() > 1) {
            result.note(
                    source, "Its instances differ in priority or preemption. The first one decides for all addresses.");
        }
        election(source, elections.get(0), keys);
        announcements(instances, keys);
        notifications.translate(result.maglev().section("floating").add(source.word(1), keys), blocks);
    }

    /** Returns the setting {@code interface} if keepalived tracks that interface although it carries no address. */
    private Optional<Statement> primaryWithoutAddress(Statement instance, AddressTranslator addresses) {
        Optional<Statement> primary = instance.take("interface")
                .filter(setting -> !addresses.interfaces().contains(setting.word(1)));
        if (primary.isEmpty() || instance.take("dont_track_primary").isPresent()) {
            return Optional.empty();
        }
        boolean isCommon = counterparts(instance).stream()
                .flatMap(Optional::stream)
                .flatMap(other -> other.take("interface").stream())
                .allMatch(setting -> setting.word(1).equals(primary.get().word(1)));
        if (!isCommon) {
            result.note(
                    primary.get(),
                    "It carries no address, and the servers use different names for it. The loss of its link does not"
                            + " change the owner.");
        }
        return primary.filter(setting -> isCommon);
    }

    private List<Candidate> candidates(Statement instance) {
        return counterparts(instance).stream()
                .map(found -> found.map(this::candidate).orElse(new Candidate(0, false, 0)))
                .toList();
    }

    private Candidate candidate(Statement instance) {
        boolean isMaster = instance.take("state")
                .filter(state -> state.word(1).equals("MASTER"))
                .isPresent();
        int priority = result.takeInteger(instance, 1, MAX_PRIORITY, "priority")
                .orElse(isMaster ? MAX_PRIORITY : DEFAULT_PRIORITY);
        boolean startsAsMaster = isMaster || priority == MAX_PRIORITY;
        Optional<Integer> delayMillis = result.takeMillis(instance, "preempt_delay", 0, MAX_INTERVAL_MILLIS);
        if (startsAsMaster) {
            instance.takeAll("nopreempt", "preempt_delay")
                    .forEach(setting -> result.remark(
                            setting,
                            "keepalived ignores it with state MASTER or priority 255, so this server takes the address"
                                    + " back at once, as before."));
            return new Candidate(priority, true, 0);
        }
        return new Candidate(priority, instance.take("nopreempt").isEmpty(), delayMillis.orElse(0));
    }

    private void election(Statement source, List<Candidate> candidates, GeneratedSection keys) {
        List<String> preempting = new ArrayList<>();
        Set<Integer> delays = new HashSet<>();
        Candidate preferred = new Candidate(0, false, 0);
        for (int i = 0; i < candidates.size(); i++) {
            Candidate candidate = candidates.get(i);
            keys.section("priority").set(Integer.toString(i + 1), candidate.priority());
            if (candidate.preempts()) {
                preempting.add(Integer.toString(i + 1));
                delays.add(candidate.delayMillis());
                preferred = candidate.priority() > preferred.priority() ? candidate : preferred;
            }
        }
        boolean allPreempt = candidates.stream().allMatch(one -> one.preempts() || one.priority() == 0);
        keys.set("preempt", allPreempt ? "yes" : "no");
        if (!allPreempt && !preempting.isEmpty()) {
            result.setText(keys, "preempt_nodes", source, String.join(" ", preempting));
        }
        if (preferred.delayMillis() > 0) {
            keys.set("preempt_delay_ms", preferred.delayMillis());
        }
        if (delays.size() > 1) {
            result.remark(
                    source,
                    "All servers wait " + preferred.delayMillis()
                            + " ms before they preempt, as the preferred one does.");
        }
        if (candidates.size() == 1) {
            result.note(ONE_FILE);
        } else if (candidates.stream()
                        .map(Candidate::priority)
                        .filter(priority -> priority > 0)
                        .distinct()
                        .count()
                < candidates.stream().filter(one -> one.priority() > 0).count()) {
            result.note(
                    source,
                    "Servers have equal priorities. keepalived prefers the higher IP address, and Carousel does not.");
        }
    }

    /** Translates the gratuitous ARP settings. Those of an instance override the global ones. */
    private void announcements(List<Statement> instances, GeneratedSection keys) {
        file.takeAll("global_defs").forEach(settings -> announcements(settings, "vrrp_garp_master_", keys));
        instances.forEach(instance -> announcements(instance, "garp_master_", keys));
    }

    private void announcements(Statement block, String prefix, GeneratedSection keys) {
        for (String time : List.of("delay", "refresh")) {
            result.takeMillis(block, prefix + time, 0, MAX_INTERVAL_MILLIS)
                    .ifPresent(millis -> keys.set("garp_" + time + "_ms", millis));
        }
        for (String count : List.of("repeat", "refresh_repeat")) {
            result.takeInteger(block, 1, MAX_GARP_REPEAT, prefix + count)
                    .ifPresent(number -> keys.set("garp_" + count, number));
        }
    }
}
