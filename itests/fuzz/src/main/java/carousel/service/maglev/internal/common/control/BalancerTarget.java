package carousel.service.maglev.internal.common.control;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.internal.NodeNames;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.fuzz.GroupInput;
import carousel.itest.fuzz.LoopbackGroup;
import carousel.itest.fuzz.Violation;
import carousel.service.maglev.internal.common.agreement.BalancerMessages;
import carousel.service.maglev.internal.common.agreement.HealthResults;
import carousel.service.maglev.internal.common.config.Capacity;
import carousel.service.maglev.internal.common.config.MapKeys;
import carousel.service.maglev.internal.common.file.LocalSection;
import carousel.service.maglev.internal.common.health.BackendProber;
import carousel.service.maglev.internal.common.health.CheckResult;
import carousel.service.maglev.internal.common.health.Probe;
import carousel.service.maglev.internal.common.reconcile.Installer;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer;
import carousel.service.maglev.internal.floating.FloatingHost;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Fuzzes a load balancer with the messages of another one. Nothing may be thrown, the hook must stay the node's own,
 * and the balancer may write only keys that the real map accepts. Step 1 lets the peer join or leave, and step 2 lets
 * time pass.
 */
public final class BalancerTarget {
    private static final String HOOK_KEY = MapKeys.PREFIX + MapKeys.HOOK;
    private static final CmapValue OWN_HOOK = CmapValue.of("/own/hook");
    private static final Pattern MAP_KEY = Pattern.compile("maglev\\.[\\w./:-]+");

    /** Lookup tables are not built and programs are not run. */
    private static final Executor DISCARD = task -> {};

    private static final SortedMap<String, String> KEYS = new TreeMap<>(Map.of(
            "tunnel.1", "10.99.0.1",
            "vip.web.addr", "192.0.2.10",
            "pool.web.backends", "10.77.0.11 10.77.0.12",
            "pool.web.slow_start_ms", "1000",
            "floating.web.addr", "192.0.2.10",
            "check.web.port", "80"));

    private final ManualLoop loop = new ManualLoop();
    private final FakeIcmap map = new FakeIcmap();
    private final LoopbackGroup group = new LoopbackGroup();

    /** A host on which every check passes, and which serves no floating address. */
    private final class Host implements BackendProber, FloatingHost {
        @Override
        public void check(Probe probe, Consumer<CheckResult> answer) {
            loop.execute(() -> answer.accept(CheckResult.PASSED));
        }

        @Override
        public void findLocal(Set<InetAddress> addresses, Consumer<Set<InetAddress>> answer) {}

        @Override
        public void assign(Assignment assignment) {}

        @Override
        public long passCount() {
            return 0;
        }

        @Override
        public NodeNames nodeNames() {
            return NodeNames.NONE;
        }
    }

    private BalancerTarget() {
        KEYS.forEach((key, value) -> map.set(MapKeys.PREFIX + key, CmapValue.of(value)));
        map.set(HOOK_KEY, OWN_HOOK);
        var _ = new Balancer(
                LoopbackGroup.SELF.nodeId(),
                loop,
                map,
                LocalSection.of(Map.of()),
                group,
                () -> true,
                () -> "1".repeat(32),
                new Installer(DISCARD, new RouteAnnouncer(DISCARD, loop::nanoTime, Duration.ZERO)),
                new Host(),
                new Host(),
                Capacity.ofNode());
        group.togglePeer();
    }

    /** Called by Jazzer. */
    public static void fuzzerTestOneInput(byte[] input) {
        BalancerTarget target = new BalancerTarget();
        GroupInput.play(input, target::take);
        target.take(2, ByteBuffer.allocate(0));
    }

    private void take(int step, ByteBuffer message) {
        switch (step % 3) {
            case 0 -> group.deliver(message);
            case 1 -> group.togglePeer();
            default -> loop.advanceMillis(1500);
        }
        group.drain();
        Violation.require(OWN_HOOK.equals(map.get(HOOK_KEY)), "another node has changed the hook");
        map.keys.forEach((key, value) -> Violation.require(
                MAP_KEY.matcher(key).matches()
                        && key.length() <= Icmap.MAX_KEY_LENGTH
                        && value.toString().length() <= Icmap.MAX_VALUE_BYTES,
                "the map would reject a key or its value"));
    }

    /** Returns well-formed inputs. */
    public static List<byte[]> seeds() {
        List<ByteBuffer> sent = new BalancerTarget().group.drain();
        int view = sent.stream()
                .map(message -> BalancerMessages.decode(message.duplicate()).orElseThrow())
                .filter(BalancerMessages.State.class::isInstance)
                .mapToInt(message -> ((BalancerMessages.State) message).view())
                .findFirst()
                .orElseThrow();
        SortedMap<String, Integer> steps = new TreeMap<>(Map.of("web/10.77.0.11", 2));
        SortedMap<String, String> withHook = new TreeMap<>(KEYS);
        withHook.put(MapKeys.HOOK, "/foreign/hook");
        ByteBuffer state =
                BalancerMessages.encode(new BalancerMessages.State(view, 1, 5, 9, KEYS, steps, HealthResults.NONE));
        return List.of(
                GroupInput.of(BalancerMessages.encode(
                        new BalancerMessages.State(view, 1, 5, 9, withHook, steps, HealthResults.NONE))),
                GroupInput.of(state, change(view, "pool.web.backend.10.77.0.13.weight", "2")),
                GroupInput.of(sent.get(0), state),
                GroupInput.of(
                        state,
                        BalancerMessages.encode(new BalancerMessages.Adoption(
                                new BalancerMessages.Change(view, new TreeMap<>(Map.of("mtu", Optional.of("1400")))),
                                1,
                                withHook))),
                GroupInput.of(state, change(view, "tunnel6.1", "fd00::1"), change(view, "vip.web.proto", "udp")),
                GroupInput.of(
                        state,
                        BalancerMessages.encode(
                                new BalancerMessages.Steps(new TreeMap<>(Map.of("web/10.77.0.11", 3))))),
                GroupInput.of(
                        state,
                        BalancerMessages.encode(
                                new BalancerMessages.Health(new HealthResults(Set.of("web 10.77.0.11"), true)))),
                GroupInput.of(
                        change(view, "mtu", "1400"),
                        BalancerMessages.encode(new BalancerMessages.Settle(view)),
                        state));
    }

    private static ByteBuffer change(int view, String key, String value) {
        return BalancerMessages.encode(
                new BalancerMessages.Change(view, new TreeMap<>(Map.of(key, Optional.of(value)))));
    }
}
