package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.ManualLoop;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.config.SatelliteSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class NameLookupsTest {
    private static final InetSocketAddress FOUND = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5405);

    private final ManualLoop loop = new ManualLoop();
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final Queue<Runnable> slowThreads = new ArrayDeque<>();
    private final NameLookups names = new NameLookups(loop, this::lookUp, threads::add, slowThreads::add);
    private final Satellite edge = satellite("edge.example");
    private long lookupMillis;
    private boolean isKnown = true;
    private int notifications;

    private static Satellite satellite(String address) {
        Map<String, String> keys = Map.of("satellites.edge.nodeid", "1001", "satellites.edge.address", address);
        return Objects.requireNonNull(
                SatelliteSettings.of(new TreeMap<>(keys), Set.of()).satellites().get(1001));
    }

    private InetSocketAddress lookUp(InetSocketAddress name) {
        loop.advanceMillis(lookupMillis);
        return isKnown ? FOUND : name;
    }

    private void resolveOn(Queue<Runnable> lane) {
        assertFalse(names.isResolved(edge, () -> notifications++));
        lane.remove().run();
        loop.run();
        assertTrue(names.isResolved(edge, null));
    }

    @Test
    void addressNeedsNoLookup() {
        Satellite numbered = satellite("10.0.0.21");
        assertTrue(names.isResolved(numbered, null));
        assertEquals(numbered.address(), names.take(numbered));
    }

    @Test
    void eachAttemptHasOneLookupOfItsOwn() {
        assertFalse(names.isResolved(edge, null));
        resolveOn(threads);
        assertEquals(0, threads.size());
        assertEquals(1, notifications);
        assertEquals(FOUND, names.take(edge));
        assertFalse(names.isResolved(edge, null));
    }

    @Test
    void resultIsNotUsedWhenItIsOldOrTheNameHasChanged() {
        resolveOn(threads);
        loop.advanceMillis(31_000);
        resolveOn(threads);
        assertFalse(names.isResolved(satellite("other.example"), null));
    }

    @Test
    void slowNameUsesOtherThreadsUntilItResolvesQuickly() {
        isKnown = false;
        lookupMillis = 10_000;
        resolveOn(threads);
        assertEquals(edge.address(), names.take(edge));

        lookupMillis = 0;
        resolveOn(slowThreads);
        names.take(edge);
        isKnown = true;
        resolveOn(slowThreads);
        names.take(edge);

        resolveOn(threads);
    }
}
