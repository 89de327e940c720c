package carousel.service.maglev.internal.keepalived;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds a VRRP instance in one server's file, where it may have another name. As in VRRP, the router id counts more than
 * the name. An id is unique only within a network and an address family, so the addresses tell such instances apart.
 */
final class InstanceIndex {
    private final Map<String, Statement> instances = new HashMap<>();
    private final Set<String> repeatedRouters = new HashSet<>();

    InstanceIndex(Statement file) {
        Set<String> sharedAddresses = new HashSet<>();
        for (Statement instance : file.takeAll("vrrp_instance")) {
            if (instances.putIfAbsent(routerKey(instance), instance) != null) {
                repeatedRouters.add(routerKey(instance));
            }
            instances.putIfAbsent(instance.word(1), instance);
            instances.putIfAbsent(nameKey(instance), instance);
            addressKeys(instance).distinct().forEach(key -> {
                if (instances.putIfAbsent(key, instance) != null) {
                    sharedAddresses.add(key);
                }
            });
        }
        instances.keySet().removeAll(sharedAddresses); // One link-local address can be in several networks.
    }

    /** Returns this file's counterpart of an instance from the file {@code origin}. */
    Optional<Statement> counterpart(Statement instance, InstanceIndex origin) {
        Stream<String> uniqueRouter = Stream.of(routerKey(instance))
                .filter(router -> !repeatedRouters.contains(router) && !origin.repeatedRouters.contains(router));
        return Stream.of(Stream.of(nameKey(instance)), addressKeys(instance), uniqueRouter, Stream.of(instance.word(1)))
                .flatMap(keys -> keys)
                .flatMap(key -> Stream.ofNullable(instances.get(key)))
                .findFirst();
    }

    private static String routerKey(Statement instance) {
        return instance.take("virtual_router_id")
                .map(id -> "router " + id.word(1))
                .orElse(instance.word(1));
    }

    private static String nameKey(Statement instance) {
        return routerKey(instance) + " name " + instance.word(1);
    }

    private static Stream<String> addressKeys(Statement instance) {
        String router = routerKey(instance);
        return AddressTranslator.listedAddresses(instance).map(address -> router + " address " + address);
    }
}
