package carousel.service.maglev.internal.keepalived;

import static carousel.service.maglev.internal.keepalived.Translation.MAX_PORT;

import carousel.api.internal.maglev.Affinity;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import carousel.service.maglev.internal.keepalived.CheckTranslator.Check;
import carousel.service.maglev.internal.keepalived.CheckTranslator.Defaults;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Translates each virtual server into a pool and its virtual addresses. The defaults are keepalived's. */
final class VirtualServerTranslator {
    private static final int DEFAULT_PERSISTENCE_SECONDS = 360;
    private static final int MAX_WEIGHT = 65_535;
    private static final Set<String> PROTOCOLS = Set.of("tcp", "udp", "sctp");

    /** The schedulers that treat all weights above 0 alike. */
    private static final Set<String> UNWEIGHTED_SCHEDULERS = Set.of("rr", "lc");

    private static final String NOT_BALANCED = "Its connections are not balanced.";

    /** Limits the output, because many virtual servers can refer to one large group. */
    private static final int MAX_ENDPOINTS = 100_000;

    private record Endpoint(String address, int port) {
        String name() {
            return address + "-" + port;
        }
    }

    private final Translation result;
    private final CheckTranslator checks;
    private final Map<String, List<Endpoint>> groups = new HashMap<>();
    private int endpointsLeft = MAX_ENDPOINTS;

    VirtualServerTranslator(Translation result, Commands commands) {
        this.result = result;
        checks = new CheckTranslator(result, commands);
    }

    void translate(Statement file) {
        for (Statement group : file.takeAll("virtual_server_group")) {
            groups.put(
                    group.word(1),
                    group.takeEntries().stream()
                            .flatMap(entry -> endpoint(entry, 0, NOT_BALANCED).stream())
                            .toList());
        }
        file.takeAll("virtual_server").forEach(this::virtualServer);
    }

    /** Reads an address and an optional port, beginning at the word with this index. */
    private Optional<Endpoint> endpoint(Statement statement, int index, String consequence) {
        String address = statement.word(index);
        if (address.equalsIgnoreCase("fwmark") || address.contains("-")) {
            result.note(statement, consequence + " List each address instead of a firewall mark or a range.");
            return Optional.empty();
        }
        return result.address(statement, address, consequence).flatMap(valid -> {
            Optional<Integer> port = statement.word(index + 1).isEmpty()
                    ? Optional.of(0)
                    : result.integer(statement, index + 1, 0, MAX_PORT, consequence);
            return port.map(number -> new Endpoint(valid, number));
        });
    }

    private void virtualServer(Statement server) {
        boolean isGroup = server.word(1).equalsIgnoreCase("group");
        List<Endpoint> endpoints = isGroup
                ? groups.getOrDefault(server.word(2), List.of())
                : endpoint(server, 1, NOT_BALANCED).stream().toList();
        if (endpoints.isEmpty() || endpoints.size() > endpointsLeft) {
            if (isGroup) {
                result.note(
                        server,
                        "Expected a group with addresses, and at most " + MAX_ENDPOINTS + " in all. " + NOT_BALANCED);
            }
            server.skipBlock();
            return;
        }
        endpointsLeft -= endpoints.size();
        String name = isGroup ? server.word(2) : endpoints.get(0).name();
        GeneratedSection keys = pool(server, name, endpoints);
        if (keys.section("backend").keys("").isEmpty()) {
            result.note(server, "It has no real server. " + NOT_BALANCED);
            server.skipBlock();
            return;
        }
        String pool = result.maglev().section("pool").add(name, keys);
        Map<String, String> options = options(server);
        for (Endpoint endpoint : endpoints) {
            GeneratedSection vip = new GeneratedSection()
                    .set("addr", endpoint.address())
                    .set("port", endpoint.port())
                    .set("pool", pool);
            options.forEach(vip::set);
            // As with IPVS, the host that has the address serves its other ports and responds to pings.
            vip.set("other_ports", "local").set("icmp_echo", "reply");
            result.maglev().section("vip").add(endpoint.name(), vip);
        }
    }

    /** Returns the keys that all virtual addresses of a server have in common. */
    private Map<String, String> options(Statement server) {
        GeneratedSection keys = new GeneratedSection();
        server.take("protocol").ifPresent(setting -> {
            String protocol = setting.word(1).toLowerCase(Locale.ROOT);
            if (PROTOCOLS.contains(protocol)) {
                keys.set("proto", protocol);
            } else {
                result.note(setting, "Expected TCP, UDP or SCTP. The address is balanced for TCP.");
            }
        });
        schedule(server, keys);
        server.take("persistence_timeout")
                .flatMap(setting -> setting.word(1).isEmpty()
                        ? Optional.of(DEFAULT_PERSISTENCE_SECONDS)
                        : result.integer(
                                setting, 1, 0, Affinity.MAX_TIMEOUT_SECONDS, "Clients do not keep their backend."))
                .filter(seconds -> seconds > 0)
                .ifPresent(seconds -> {
                    keys.set("affinity_s", seconds);
                    server.take("persistence_granularity")
                            .flatMap(this::prefixLength)
                            .ifPresent(length -> keys.set("affinity_prefix", length));
                });
        return keys.keys("");
    }

    private static String scheduler(Statement server) {
        return server.take("lb_algo", "lvs_sched")
                .map(setting -> setting.word(1).toLowerCase(Locale.ROOT))
                .orElse("wlc");
    }

    private void schedule(Statement server, GeneratedSection keys) {
        Statement source = server.take("lb_algo", "lvs_sched").orElse(server);
        String scheduler = scheduler(server);
        if (scheduler.equals("sh") || scheduler.equals("mh")) {
            keys.set("key", server.take("sh-port", "mh-port").isPresent() ? "source-port" : "source");
            server.take("sh-fallback", "mh-fallback");
            result.remark(source, "The hash differs from that of IPVS, so most clients change their backend once.");
        } else if (server.takeAll("real_server").size() > 1) {
            String effect = switch (scheduler) {
                case "rr", "wrr" ->
                    "The shares are the same over many connections, but the backends do not take turns.";
                case "fo", "ovf" ->
                    "All backends get connections at the same time, and not only the one with the highest weight.";
                default -> "The shares follow the weights and ignore the load, so a slow backend keeps its share.";
            };
            result.note(source, "A hash of each connection selects the backend. " + effect);
        }
    }

    /** Reads a netmask, as keepalived expects for IPv4, or a prefix length. */
    private Optional<Integer> prefixLength(Statement setting) {
        if (!setting.word(1).contains(".")) {
            return result.integer(setting, 1, 1, Affinity.WHOLE_ADDRESS, Translation.DEFAULT_APPLIES);
        }
        return result.address(setting, setting.word(1), Translation.DEFAULT_APPLIES)
                .map(mask -> new BigInteger(1, NumericAddress.parse(mask).getAddress()).bitCount());
    }

    private GeneratedSection pool(Statement server, String name, List<Endpoint> endpoints) {
        String encapsulation = encapsulation(server).orElse("nat");
        GeneratedSection pool = new GeneratedSection().set("encap", encapsulation);
        Defaults defaults = checks.override(Defaults.OF_KEEPALIVED, server);
        boolean usesWeights = !UNWEIGHTED_SCHEDULERS.contains(scheduler(server));
        List<Optional<Check>> checkOfEach = new ArrayList<>();
        for (Statement real : server.takeAll("real_server")) {
            Endpoint endpoint = endpoint(real, 1, "It gets no connections.").orElse(null);
            if (endpoint == null) {
                real.skipBlock();
                continue;
            }
            pool.section("backend").add(endpoint.name(), backend(real, endpoint, encapsulation, usesWeights));
            int port = endpoint.port() == 0 ? endpoints.get(0).port() : endpoint.port();
            checkOfEach.add(checks.ofRealServer(real, port, defaults));
        }
        Optional<Check> first = checkOfEach.stream().flatMap(Optional::stream).findFirst();
        first.ifPresent(check -> {
            if (!checkOfEach.stream()
                    .allMatch(other -> other.filter(check::isSameAs).isPresent())) {
                result.note(
                        server,
                        "The real servers have different checks, but a pool has one. All backends get the first check, which may take a healthy one down."
                                + (check.command().isEmpty() ? "" : " Make its command read CAROUSEL_BACKEND."));
            }
        });
        return pool.set("check", first.map(check -> checks.add(name, check)).orElse("none"));
    }

    private GeneratedSection backend(
            Statement real, Endpoint endpoint, String encapsulationOfPool, boolean usesWeights) {
        GeneratedSection backend = new GeneratedSection().set("addr", endpoint.address());
        Optional<String> own = encapsulation(real);
        own.ifPresent(encapsulation -> backend.set("encap", encapsulation));
        // Like IPVS, Carousel changes the port only with NAT.
        if (own.orElse(encapsulationOfPool).equals("nat") && endpoint.port() != 0) {
            backend.set("port", endpoint.port());
        }
        result.takeInteger(real, 0, MAX_WEIGHT, "weight")
                .filter(weight -> usesWeights || weight == 0)
                .ifPresent(weight -> backend.set("weight", weight));
        return backend;
    }

    private Optional<String> encapsulation(Statement block) {
        return block.take("lb_kind", "lvs_method").flatMap(setting -> switch (setting.word(1)
                .toLowerCase(Locale.ROOT)) {
            case "nat" -> Optional.of("nat");
            case "dr" -> Optional.of("direct");
            case "tun" -> Optional.of(tunnel(setting));
            default -> {
                result.note(setting, "Expected NAT, DR or TUN. " + Translation.DEFAULT_APPLIES);
                yield Optional.empty();
            }
        });
    }

    private String tunnel(Statement setting) {
        result.note(
                "Tunnels need a source address for each node. No node forwards packets until you add tunnel.ID or tunnel6.ID to the section maglev.");
        List<String> words = setting.words().stream()
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
        if (words.contains("csum") || words.contains("remcsum")) {
            result.note(setting, "Tunnel packets have no checksum, so a backend that requires one drops them.");
        }
        if (words.contains("port")) {
            result.integer(setting, words.indexOf("port") + 1, 1, MAX_PORT, Translation.DEFAULT_APPLIES)
                    .ifPresent(port -> result.maglev().set("gue_port", port));
        }
        if (words.contains("gue")) {
            return "gue-header";
        }
        return words.contains("gre") ? "gre" : "ipip";
    }
}
