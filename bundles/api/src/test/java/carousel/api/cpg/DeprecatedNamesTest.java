package carousel.api.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Checks that programs written for releases 0.1.0 and 0.2.0 can still call and implement the old method names. */
@SuppressWarnings("deprecation")
class DeprecatedNamesTest {
    private final List<String> calls = new ArrayList<>();

    /** Returns an implementation that records calls of the named methods, and inherits the defaults of all others. */
    private <T> T implementing(Class<T> type, String... methods) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (!List.of(methods).contains(method.getName())) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            calls.add(method.getName());
            return null;
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void oldListenerIsNotifiedWhenItsSessionEnds() {
        GroupListener listener = new GroupListener() {
            @Override
            public void delivered(GroupMember sender, ByteBuffer message) {}

            @Override
            public void ended(String reason) {
                calls.add(reason);
            }
        };
        listener.sessionEnded("stopped");
        assertEquals(List.of("stopped"), calls);
    }

    @Test
    void oldCallsReachNewImplementations() {
        implementing(Cpg.class, "trackRing").follow(Runnable::run, (ring, members) -> {});
        GroupRelay relay = implementing(GroupRelay.class, "setListener", "resendState", "removeListener");
        relay.carryBy(implementing(RelayListener.class));
        relay.tellAgain(1001);
        relay.end();
        assertEquals(List.of("trackRing", "setListener", "resendState", "removeListener"), calls);
    }

    @Test
    void newCallsReachOldImplementations() {
        implementing(Cpg.class, "follow").trackRing(Runnable::run, (ring, members) -> {});
        GroupRelay relay = implementing(GroupRelay.class, "carryBy", "tellAgain", "end");
        relay.setListener(implementing(RelayListener.class));
        relay.resendState(1001);
        relay.removeListener();
        assertEquals(List.of("follow", "carryBy", "tellAgain", "end"), calls);
    }

    @Test
    void oldStatisticsSourceCanBeClearedAndTracked() {
        StatisticsSource source = new StatisticsSource() {
            @Override
            public String prefix() {
                return "stats.shop.";
            }

            @Override
            public String clearWord() {
                return "shop";
            }

            @Override
            public CmapTrack follow(CmapListener listener) {
                return () -> calls.add("closed");
            }

            @Override
            public CompletionStage<Map<String, CmapValue>> read() {
                return CompletableFuture.completedFuture(Map.of());
            }

            @Override
            public CompletionStage<Void> clear() {
                return CompletableFuture.completedFuture(null);
            }
        };
        assertEquals("shop", source.clearName());
        source.trackKeys(event -> {}).close();
        assertEquals(List.of("closed"), calls);
    }
}
