package carousel.service.maglev.internal.common.config;

import static carousel.service.maglev.internal.common.config.ConfigurationParser.MAX_INTERVAL_MILLIS;
import static carousel.service.maglev.internal.common.config.ConfigurationParser.MAX_PORT;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import carousel.service.maglev.internal.common.config.MaglevSettings.BackendSettings;
import carousel.service.maglev.internal.common.config.MaglevSettings.PoolSettings;
import carousel.service.maglev.internal.common.health.Check;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import carousel.text.value.ValueReader;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Parses the keys {@code maglev.pool.*}. */
public final class PoolKeys {
    private static final int MAX_NAME_BYTES = 128;
    private static final AdminState DEFAULT_STATE = AdminState.UP;
    private static final Comparator<String> BY_BYTES =
            Comparator.comparing(name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    static final KeyTable POOL_KEYS = new KeyTable("maglev-pool", "maglev.pool.POOL");

    /** The addresses of backends. The name of each is its address. */
    private static final Key BACKENDS = POOL_KEYS.add(Key.list("backends"));

    /** How packets reach the backends. */
    private static final Key ENCAP = POOL_KEYS.add(Key.choice("encap", Encapsulation.GRE));

    /** With {@code nat}, the port on the backends. 0 keeps the port. */
    private static final Key PORT = POOL_KEYS.add(Key.number("port", 0, 0, MAX_PORT));

    /** With {@code nat}, whether the balancer's address replaces the client's. */
    private static final Key SNAT = POOL_KEYS.add(Key.flag("snat", false));

    /** The name of the health check, or {@code none}. */
    private static final Key CHECK = POOL_KEYS.add(Key.text("check").defaultIs("POOL"));

    /** A new backend reaches its share in ten steps over this time. */
    private static final Key SLOW_START = POOL_KEYS.add(Key.number("slow_start_ms", 0, 0, MAX_INTERVAL_MILLIS));

    /** The name of the fallback pool, whose backends must all use {@code gre}. */
    private static final Key FALLBACK = POOL_KEYS.add(Key.text("fallback"));

    /** The slots of this pool's lookup table, a prime. */
    private static final Key POOL_TABLE_SIZE = POOL_KEYS.add(Key.number("table_size")
            .between(MaglevTable.MIN_SIZE, MaglevTable.MAX_SIZE)
            .defaultIs("that of `table_size`"));

    static final KeyTable BACKEND_KEYS = new KeyTable("maglev-pool", "maglev.pool.POOL.backend.NAME");

    /** The backend's address. */
    private static final Key ADDR = BACKEND_KEYS.add(Key.text("addr").defaultIs("NAME"));

    /** The share of new flows. 0 drains the backend. */
    private static final Key WEIGHT = BACKEND_KEYS.add(Key.number("weight", 1, 0, MaglevTable.MAX_WEIGHT));

    /** A {@code draining} backend gets no new flows, and a {@code disabled} one no packets. */
    private static final Key STATE = BACKEND_KEYS.add(Key.choice("state", DEFAULT_STATE));

    /** How packets reach this backend. A pool uses {@code nat} for all backends or none. */
    private static final Key BACKEND_ENCAP = BACKEND_KEYS.add(ENCAP.defaultIs("the pool's"));

    /** With {@code nat}, the port on this backend. */
    private static final Key BACKEND_PORT = BACKEND_KEYS.add(PORT.defaultIs("the pool's"));

    static final KeyTable COMMON_KEYS = new KeyTable("maglev-pool", "maglev");

    /**
     * The slots of each pool's lookup table, a prime. Without this key, a pool with {@code nat} has 1021 slots for up to
     * 16 backends, 4093 for up to 64, and otherwise 16381.
     */
    private static final Key TABLE_SIZE = COMMON_KEYS.add(
            Key.number("table_size", MaglevTable.DEFAULT_SIZE, MaglevTable.MIN_SIZE, MaglevTable.MAX_SIZE));

    private final KeyReader keys;
    private final Map<String, Check> checks;

    PoolKeys(KeyReader keys, Map<String, Check> checks) {
        this.keys = keys;
        this.checks = checks;
    }

    /** Returns the pools by name. */
    Map<String, PoolSettings> parse() throws InvalidConfigurationException {
        int tableSize = tableSize(TABLE_SIZE);
        Map<String, PoolSettings> pools = new TreeMap<>();
        for (String name : keys.sections("pool.")) {
            pools.put(name, pool(name, tableSize));
        }
        checkFallbacks(pools);
        return pools;
    }

    private int tableSize(Key key) throws InvalidConfigurationException {
        int size = keys.number(key);
        if (!MaglevTable.isValidSize(size)) {
            throw KeyReader.invalid(key.name(), Integer.toString(size), "a prime, such as 65537 or 655373");
        }
        return size;
    }

    private PoolSettings pool(String name, int tableSize) throws InvalidConfigurationException {
        String prefix = "pool." + name + ".";
        if (keys.has(prefix + "last_resort")) {
            throw new InvalidConfigurationException("The key " + MapKeys.PREFIX + prefix
                    + "last_resort was removed. Rename it to " + FALLBACK.name() + ".");
        }
        List<BackendSettings> backends = backends(prefix, name);
        int size = tableSize;
        if (keys.has(POOL_TABLE_SIZE.in(prefix))) {
            size = tableSize(POOL_TABLE_SIZE.in(prefix).withDefault(tableSize));
        } else if (!keys.has(TABLE_SIZE) && PoolSettings.usesNat(backends)) {
            size = MaglevTable.natSize(backends.size());
        }
        if (backends.size() > size) {
            throw new InvalidConfigurationException("The pool " + name + " has " + backends.size()
                    + " backends and a table of " + size + " slots; set a larger maglev." + prefix + "table_size.");
        }
        PoolSettings pool = new PoolSettings(
                name,
                size,
                backends,
                checkOf(prefix, name),
                keys.number(SLOW_START.in(prefix)),
                keys.has(FALLBACK.in(prefix)) ? keys.text(FALLBACK.in(prefix)) : null,
                keys.flag(SNAT.in(prefix)));
        checkTranslation(pool);
        return pool;
    }

    /** Returns the listed backends and those with keys of their own. Keys of a listed backend refine its entry. */
    private List<BackendSettings> backends(String prefix, String pool) throws InvalidConfigurationException {
        Encapsulation encapsulation = keys.choice(ENCAP.in(prefix), Encapsulation.class);
        int port = keys.number(PORT.in(prefix));
        Map<String, BackendSettings> backends = new TreeMap<>(BY_BYTES);
        for (String text : keys.list(BACKENDS.in(prefix))) {
            InetAddress address = keys.countedAddress(prefix + "backends", text);
            String name = AddressText.of(address);
            if (backends.put(
                            name,
                            new BackendSettings(
                                    name, address, (int) WEIGHT.defaultNumber(), DEFAULT_STATE, encapsulation, port))
                    != null) {
                throw duplicate(pool, name);
            }
        }
        for (String name : keys.names(prefix + "backend.")) {
            BackendSettings backend = backend(prefix + "backend.", name, encapsulation, port);
            BackendSettings listed = backends.put(name, backend);
            if (listed != null && !listed.address().equals(backend.address())) {
                throw duplicate(pool, name);
            }
        }
        return List.copyOf(backends.values());
    }

    private static InvalidConfigurationException duplicate(String pool, String backend) {
        return new InvalidConfigurationException(
                "The pool " + pool + " has the backend " + backend + " twice; remove one entry.");
    }

    private BackendSettings backend(String prefix, String name, Encapsulation encapsulation, int port)
            throws InvalidConfigurationException {
        if (name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
            throw KeyReader.invalid(prefix + name, name, "a name of at most 128 bytes");
        }
        String key = prefix + name + ".";
        return new BackendSettings(
                name,
                keys.address(ADDR.in(key).withDefault(name)),
                keys.number(WEIGHT.in(key)),
                keys.choice(STATE.in(key), AdminState.class),
                keys.choice(BACKEND_ENCAP.in(key).withDefault(Key.label(encapsulation)), Encapsulation.class),
                keys.number(BACKEND_PORT.in(key).withDefault(port)));
    }

    private @Nullable Check checkOf(String prefix, String pool) throws InvalidConfigurationException {
        boolean isNamed = keys.has(CHECK.in(prefix));
        String name = keys.text(CHECK.in(prefix).withDefault(pool));
        Check check = checks.get(name);
        if (isNamed && check == null && !name.equals("none")) {
            throw KeyReader.invalid(prefix + "check", name, "none or the name of a section in maglev.check");
        }
        return check;
    }

    private static void checkTranslation(PoolSettings pool) throws InvalidConfigurationException {
        long translated = pool.backends().stream()
                .filter(backend -> backend.encapsulation() == Encapsulation.NAT)
                .count();
        boolean needsNat = pool.snat() || pool.backends().stream().anyMatch(backend -> backend.port() != 0);
        if (translated > 0 && (translated < pool.backends().size() || pool.fallback() != null)) {
            throw new InvalidConfigurationException("The pool " + pool.name()
                    + " combines encap nat with another encap or a fallback pool; use nat for all backends or none.");
        }
        if (needsNat && translated < pool.backends().size()) {
            throw new InvalidConfigurationException("The pool " + pool.name()
                    + " sets port or snat, which only NAT can do; set maglev.pool." + pool.name() + ".encap to nat.");
        }
    }

    /** Requires GRE for fallback pools, because only GRE can mark a packet as already redirected. */
    private static void checkFallbacks(Map<String, PoolSettings> pools) throws InvalidConfigurationException {
        for (PoolSettings pool : pools.values()) {
            String name = pool.fallback();
            if (name == null) {
                continue;
            }
            PoolSettings other = pools.get(name);
            if (other == null
                    || other.equals(pool)
                    || other.backends().stream().anyMatch(backend -> backend.encapsulation() != Encapsulation.GRE)) {
                throw KeyReader.invalid(
                        "pool." + pool.name() + ".fallback",
                        name,
                        "the name of another pool whose backends all use encap gre");
            }
        }
    }

    /** Returns the names of the backends in the value of a pool's key {@code backends}. */
    public static List<String> listedNames(String list) {
        return ValueReader.split(list, ValueReader.Source.REPLICATED).stream()
                .map(PoolKeys::canonical)
                .toList();
    }

    /** Returns the usual notation of an address, or any other string unchanged. */
    public static String canonical(String text) {
        try {
            return AddressText.of(KeyReader.literal("", text));
        } catch (InvalidConfigurationException notAnAddress) {
            return text;
        }
    }
}
