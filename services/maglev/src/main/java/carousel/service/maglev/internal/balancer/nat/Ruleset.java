package carousel.service.maglev.internal.balancer.nat;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The nftables rules for the virtual addresses whose pools use NAT. The first packet of a flow selects a slot of the
 * Maglev table by its hash, and the kernel's connection tracking translates all further packets. Configured names enter
 * the rules only as digests, so they cannot change the script's syntax.
 */
final class Ruleset {
    private static final int MAX_CLIENTS_PER_BACKEND = 262_144;
    private static final String HAS_PORTS = "meta l4proto { tcp, udp, sctp }";

    /** Orders the addresses as packets are matched: a specific protocol and port come first. */
    private static final Comparator<VirtualAddress> SPECIFIC_FIRST = Comparator.comparing(
                    (VirtualAddress address) -> address.protocol() == 0)
            .thenComparing(address -> address.port() == 0);

    /** A counter of the packets from clients, or of new flows, and its key for {@code DataPlane.counters}. */
    record Statistic(String counter, String keyPrefix, boolean countsFlows) {}

    private record Port(boolean isV4, int number) {}

    /** A base chain's lookup of the client's destination among the virtual addresses of one family. */
    private record Dispatch(String chain, String family) {}

    /** The elements of each lookup. With them, a packet passes only the rules of its own address. */
    private final Map<Dispatch, List<String>> dispatches = new LinkedHashMap<>();

    /** The backends of the masqueraded TCP connections that the {@link ResetGuard} protects. */
    private final Map<Port, List<InetAddress>> guarded = new LinkedHashMap<>();

    private final ForwardingState state;
    private final int lastSourcePort;
    private final Set<InetAddress> backendAddresses;
    private final String table;
    private final List<VirtualAddress> addresses;
    private final List<Statistic> statistics = new ArrayList<>();

    /** The definitions of the counters, sets and chains, by kind and name, such as {@code chain select}. */
    private final Map<String, StringBuilder> objects = new LinkedHashMap<>();

    /** The only rule of each chain that selects a backend by hash, by the chain's key in {@link #objects}. */
    private final Map<String, SlotMap> slotMaps = new HashMap<>();

    private final Destinations destinations = new Destinations();

    /** {@code lastSourcePort} is that of {@link ResetGuard#lastPort}. */
    Ruleset(ForwardingState state, Predicate<String> poolUsesSnat, int lastSourcePort) {
        this.state = state;
        this.lastSourcePort = lastSourcePort;
        backendAddresses = state.pools().values().stream()
                .flatMap(pool -> pool.backends().stream())
                .map(Backend::address)
                .collect(Collectors.toSet());
        table = "carousel_" + state.settings().device().replaceAll("\\W", "_");
        addresses = state.addresses().stream()
                .filter(address -> state.poolOf(address).isTranslated())
                .sorted(SPECIFIC_FIRST)
                .toList();
        // The priorities are those of nftables' dstnat (-100) and srcnat (100), and just after dstnat.
        rule("select", "type nat hook prerouting priority -100;");
        rule("observe", "type filter hook prerouting priority -90;");
        // The host's own connections pass the output hook instead. Those to a local backend pass both hooks.
        rule("select_own", "type nat hook output priority -100;");
        rule("observe_own", "type filter hook output priority -90;");
        rule("observe", "iif lo accept");
        rule("source", "type nat hook postrouting priority 100;");
        Set<InetAddress> seen = new HashSet<>();
        for (VirtualAddress address : addresses) {
            addAddress(address, poolUsesSnat.test(address.pool()));
            if (seen.add(address.address())) {
                addEcho(address, poolUsesSnat.test(address.pool()));
            }
        }
        dispatches.forEach(this::addDispatch);
        dropOtherPackets();
    }

    String table() {
        return table;
    }

    List<VirtualAddress> addresses() {
        return addresses;
    }

    List<Statistic> statistics() {
        return statistics;
    }

    int lastSourcePort() {
        return lastSourcePort;
    }

    Set<ResetGuard.Rule> guardRules() {
        Set<ResetGuard.Rule> rules = new HashSet<>();
        guarded.forEach(
                (port, backends) -> rules.add(ResetGuard.Rule.covering(backends, port.number(), lastSourcePort)));
        return rules;
    }

    /** Returns the backends that may receive packets. */
    List<Backend> backendsInUse(VirtualAddress address) {
        return state.poolOf(address).backends().stream()
                .filter(backend -> backend.state() != Backend.State.DOWN)
                .toList();
    }

    Destinations destinations() {
        return destinations;
    }

    /** Returns a script that deletes the table if it exists. */
    String deleteScript() {
        return "add table inet " + table + "\ndelete table inet " + table + "\n";
    }

    /** Writes a script that replaces the table, whatever it contains. */
    void writeCreation(Appendable script) throws IOException {
        script.append(deleteScript());
        define(objects.keySet(), script);
    }

    /** Writes a script that replaces the chains that differ from {@code installed}. Counts and affinities stay. */
    void writeUpdate(Ruleset installed, Appendable script) throws IOException {
        for (String object : installed.differingFrom(this)) {
            if (object.startsWith("chain ")) {
                script.append(command("flush", object));
            }
        }
        for (String object : installed.objects.keySet()) {
            if (!objects.containsKey(object)) {
                script.append(command("delete", object));
            }
        }
        define(differingFrom(installed), script);
    }

    boolean hasSameRules(Ruleset other) {
        return objects.size() == other.objects.size() && differingFrom(other).isEmpty();
    }

    /** Returns the objects that the other rules lack or define differently. */
    private List<String> differingFrom(Ruleset other) {
        List<String> differing = new ArrayList<>();
        objects.forEach((object, body) -> {
            StringBuilder otherBody = other.objects.get(object);
            if (otherBody == null
                    || body.compareTo(otherBody) != 0
                    || !Objects.equals(slotMaps.get(object), other.slotMaps.get(object))) {
                differing.add(object);
            }
        });
        return differing;
    }

    private String command(String verb, String object) {
        return verb + " " + object.replace(" ", " inet " + table + " ") + "\n";
    }

    private void define(Collection<String> selected, Appendable script) throws IOException {
        script.append("table inet " + table + " {\n");
        for (String object : selected) {
            script.append(object).append(" {\n").append(objects.get(object));
            SlotMap map = slotMaps.get(object);
            if (map != null) {
                map.write(script);
            }
            script.append("}\n");
        }
        script.append("}\n");
    }

    private void rule(String chain, String rule) {
        objects.computeIfAbsent("chain " + chain, _ -> new StringBuilder())
                .append(rule)
                .append('\n');
    }

    /** Adds a rule that a base chain runs only for the connections to one address. */
    private void ruleFor(InetAddress address, String baseChain, String rule) {
        String chain = name("address", baseChain, address);
        if (!objects.containsKey("chain " + chain)) {
            dispatches
                    .computeIfAbsent(new Dispatch(baseChain, family(address)), _ -> new ArrayList<>())
                    .add(AddressText.of(address) + " : goto " + chain);
        }
        rule(chain, rule);
    }

    /** Adds a rule to a base chain, and to its counterpart for the host's own packets. */
    private void ruleForAllClients(InetAddress address, String baseChain, String rule) {
        ruleFor(address, baseChain, rule);
        ruleFor(address, baseChain + "_own", rule);
    }

    private void addDispatch(Dispatch dispatch, List<String> elements) {
        // Only the chains that select a backend see a packet before its translation.
        String original = dispatch.chain().startsWith("select") ? "" : "ct status dnat ct original ";
        rule(dispatch.chain(), original + dispatch.family() + " daddr vmap { " + String.join(", ", elements) + " }");
    }

    private String counter(String keyPrefix, boolean countsFlows) {
        String name = name("counter", keyPrefix, countsFlows);
        if (objects.putIfAbsent("counter " + name, new StringBuilder()) == null) {
            statistics.add(new Statistic(name, keyPrefix, countsFlows));
        }
        return "counter name " + name;
    }

    private static String name(String kind, Object... identity) {
        byte[] bytes = List.of(identity).toString().getBytes(StandardCharsets.UTF_8);
        return kind + "_" + Long.toHexString(UUID.nameUUIDFromBytes(bytes).getMostSignificantBits());
    }

    private static String family(InetAddress address) {
        return address instanceof Inet4Address ? "ip" : "ip6";
    }

    private static String destination(InetAddress address) {
        return family(address) + " daddr " + AddressText.of(address);
    }

    private static String protocol(VirtualAddress address) {
        if (address.protocol() != 0) {
            return " meta l4proto " + address.protocol();
        }
        return address.port() == 0 ? " meta l4proto != { icmp, icmpv6 }" : " " + HAS_PORTS;
    }

    private void addAddress(VirtualAddress address, boolean usesSnat) {
        Pool pool = state.poolOf(address);
        String select = name("select", address.name());
        String observe = name("observe", address.name());
        String port = address.port() == 0 ? "" : " th dport " + address.port();
        String selection = destination(address.address()) + protocol(address) + port + " goto " + select;
        ruleFor(address.address(), "select", selection);
        // A health check must reach its backend, also if that backend has the virtual address.
        if (!backendAddresses.contains(address.address())) {
            ruleFor(address.address(), "select_own", selection);
        }
        if (usesSnat && guard(address)) {
            ruleFor(
                    address.address(),
                    "source",
                    translated(address, " meta l4proto tcp") + " masquerade to :" + ResetGuard.FIRST_PORT + "-"
                            + lastSourcePort);
        }
        // Unless the rule has one protocol, nft lists a connection's port in a form that it cannot load again.
        List<String> protocols = address.protocol() == 0 && address.port() != 0
                ? List.of(" meta l4proto tcp", " meta l4proto udp", " meta l4proto sctp")
                : List.of(protocol(address));
        for (String protocol : protocols) {
            ruleForAllClients(
                    address.address(),
                    "observe",
                    "ct direction original " + translated(address, protocol) + " goto " + observe);
            if (!usesSnat) {
                // The responses to this host's own connections must not take the route through another balancer.
                ruleFor(
                        address.address(),
                        "source",
                        translated(address, protocol) + " fib saddr type local masquerade");
            }
            ruleFor(
                    address.address(),
                    "source",
                    translated(address, protocol) + (usesSnat ? " masquerade" : " accept"));
        }
        rule(select, counter("vip." + address.name() + ".", true));
        rule(observe, counter("vip." + address.name() + ".", false));
        List<Backend> inUse = backendsInUse(address);
        destinations.add(address, inUse);
        for (Backend backend : inUse) {
            String toBackend = destination(backend.address())
                    + (backend.port() == 0 ? "" : " " + HAS_PORTS + " th dport " + backend.port());
            String remember = "";
            Affinity affinity = address.affinity();
            if (affinity != null && backend.state() == Backend.State.UP) {
                String clients = clientSet(address, affinity, backend);
                rule(select, client(address, affinity) + " @" + clients + " goto " + backendChain(pool, backend));
                remember = " update @" + clients + " { " + client(address, affinity) + " }";
            }
            rule(observe, toBackend + " " + counter(backendKey(pool, backend), false) + remember + " accept");
        }
        selectByHash(select, address, pool);
    }

    /** Returns the expression for the connections to an address that have been translated. */
    private static String translated(VirtualAddress address, String protocol) {
        return "ct status dnat ct original " + destination(address.address()) + protocol
                + (address.port() == 0 ? "" : " ct original proto-dst " + address.port());
    }

    /**
     * Adds the backends of an address to the guarded ones, and returns whether there are any. A port above the guard's
     * range is left out, because a backend may use it as the source port of a connection to a server on this host.
     */
    private boolean guard(VirtualAddress address) {
        boolean isGuarded = false;
        for (Backend backend : state.poolOf(address).backends()) {
            int port = backend.port() != 0 ? backend.port() : address.port();
            if ((address.protocol() == 0 || address.protocol() == Protocol.TCP)
                    && port != 0
                    && port <= lastSourcePort) {
                guarded.computeIfAbsent(
                                new Port(backend.address() instanceof Inet4Address, port), _ -> new ArrayList<>())
                        .add(backend.address());
                isGuarded = true;
            }
        }
        return isGuarded;
    }

    private static String backendKey(Pool pool, Backend backend) {
        return "backend." + pool.name() + "." + backend.name() + ".";
    }

    private String clientSet(VirtualAddress address, Affinity affinity, Backend backend) {
        String name = name("clients", address.name(), address.address(), affinity, backend);
        String type = address.address() instanceof Inet4Address ? "ipv4_addr" : "ipv6_addr";
        objects.put(
                "set " + name,
                new StringBuilder("type " + type + "; flags dynamic, timeout; timeout " + affinity.timeoutSeconds()
                        + "s; size " + MAX_CLIENTS_PER_BACKEND + ";\n"));
        return name;
    }

    /** Returns the expression for the prefix of the source address that identifies a client. */
    private static String client(VirtualAddress address, Affinity affinity) {
        int bits = address.address().getAddress().length * Byte.SIZE;
        String source = family(address.address()) + " saddr";
        if (affinity.prefixLength() >= bits) {
            return source;
        }
        BigInteger mask =
                BigInteger.ONE.shiftLeft(bits).subtract(BigInteger.ONE.shiftLeft(bits - affinity.prefixLength()));
        boolean isV4 = bits == Integer.SIZE;
        int groupBits = isV4 ? Byte.SIZE : Short.SIZE;
        StringJoiner text = new StringJoiner(isV4 ? "." : ":");
        for (int shift = bits - groupBits; shift >= 0; shift -= groupBits) {
            text.add(Integer.toString(mask.shiftRight(shift).intValue() & ((1 << groupBits) - 1), isV4 ? 10 : 16));
        }
        return source + " & " + text;
    }

    private void selectByHash(String chain, VirtualAddress address, Pool pool) {
        String source = family(address.address()) + " saddr";
        String bothAddresses = source + " . " + family(address.address()) + " daddr";
        Affinity affinity = address.affinity();
        String key = affinity != null
                ? client(address, affinity)
                : switch (address.flowKey()) {
                    case FIVE_TUPLE -> bothAddresses + " . th sport . th dport";
                    case THREE_TUPLE -> bothAddresses;
                    case SOURCE -> source;
                    case SOURCE_PORT -> source + " . th sport";
                };
        rule(chain, pool.table().size() == 0 ? "drop" : "goto " + slotsChain(pool, key));
    }

    /** Returns the chain that maps a hash to a backend. All addresses with this pool and key share it. */
    private String slotsChain(Pool pool, String key) {
        String chain = name("slots", pool.name(), key);
        if (!objects.containsKey("chain " + chain)) {
            Map<Integer, String> chains = new HashMap<>();
            for (int slot = 0; slot < SlotMap.slots(pool.table()); slot++) {
                chains.computeIfAbsent(
                        pool.table().backend(slot),
                        index -> backendChain(pool, pool.backends().get(index)));
            }
            // Anyone who may list the rules sees the seed, so it reveals only a digest of the hash key.
            int seed = name("seed", state.settings().hashKey()).hashCode();
            objects.put("chain " + chain, new StringBuilder());
            slotMaps.put("chain " + chain, new SlotMap(key, seed, pool.table(), chains));
        }
        return chain;
    }

    private String backendChain(Pool pool, Backend backend) {
        String chain = name("backend", pool.name(), backend.name());
        if (!objects.containsKey("chain " + chain)) {
            String dnat = "dnat " + family(backend.address()) + " to ";
            String address = AddressText.of(backend.address());
            rule(chain, counter(backendKey(pool, backend), true));
            if (backend.port() != 0) {
                String host = backend.address() instanceof Inet4Address ? address : "[" + address + "]";
                rule(chain, HAS_PORTS + " " + dnat + host + ":" + backend.port());
            }
            rule(chain, dnat + address);
        }
        return chain;
    }

    private void addEcho(VirtualAddress address, boolean usesSnat) {
        String family = family(address.address());
        String icmp = family.equals("ip") ? "icmp" : "icmpv6";
        String echo = destination(address.address()) + " " + icmp + " type echo-request ";
        Pool pool = state.poolOf(address);
        if (address.echo() == VirtualAddress.Echo.REPLY) {
            ruleForAllClients(address.address(), "select", echo + "redirect");
        } else if (address.echo() == VirtualAddress.Echo.FORWARD && pool.table().size() > 0) {
            Backend first = pool.backends().get(pool.table().backend(0));
            ruleForAllClients(address.address(), "select", echo + "goto " + backendChain(pool, first));
            if (usesSnat) {
                String original = "ct status dnat ct original " + destination(address.address());
                ruleFor(address.address(), "source", original + " meta l4proto " + icmp + " masquerade");
            }
        }
    }

    /** Keeps the host from routing the remaining packets back to the network, unless another plane or the host serves them. */
    private void dropOtherPackets() {
        Set<InetAddress> shared = state.addresses().stream()
                .filter(other -> other.otherPortsLocal() || !state.poolOf(other).isTranslated())
                .map(VirtualAddress::address)
                .collect(Collectors.toSet());
        addresses.stream()
                .map(VirtualAddress::address)
                .distinct()
                .filter(address -> !shared.contains(address))
                .collect(Collectors.groupingBy(
                        Ruleset::family, TreeMap::new, Collectors.mapping(AddressText::of, Collectors.joining(", "))))
                .forEach((family, all) -> rule("observe", family + " daddr { " + all + " } drop"));
    }
}
