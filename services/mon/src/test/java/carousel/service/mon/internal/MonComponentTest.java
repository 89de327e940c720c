package carousel.service.mon.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Tests what the watchdog learns about the real process. */
class MonComponentTest {
    private final List<Object> services = new ArrayList<>();
    private int frameworkState = Bundle.ACTIVE;

    private WatchdogProcess process() {
        return MonComponent.process(fake(BundleContext.class), () -> 70, Runnable::run);
    }

    @Test
    void seesTheExitOfTheProcessAndItsStatus() {
        WatchdogProcess process = process();
        assertFalse(process.isExiting().getAsBoolean());
        frameworkState = Bundle.STOPPING;

        assertTrue(process.isExiting().getAsBoolean());
        assertEquals(70, process.exitStatus().getAsInt());
    }

    @Test
    void restartedBundleSeesTheSameBootAndTheEndOfTheKeepalives() throws IOException {
        Runnable disarm = () -> {};
        process().expiry().set(disarm);

        assertEquals(disarm, process().expiry().get());
        assertEquals(
                Files.readString(process().bootIdFile()),
                Files.readString(process().bootIdFile()));
    }

    private <T> T fake(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "getState" -> frameworkState;
                    case "getServiceReferences" ->
                        services.isEmpty() ? List.of() : List.of(fake(ServiceReference.class));
                    case "getService" -> services.get(0);
                    case "registerService" -> {
                        services.add(arguments[1]);
                        yield null;
                    }
                    default -> fake(method.getReturnType());
                }));
    }
}
