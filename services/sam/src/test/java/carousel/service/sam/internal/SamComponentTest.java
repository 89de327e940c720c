package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/** Tests when the component creates the supervision, which shows in the existence of its socket. */
@Timeout(60)
@SuppressWarnings("NullAway.Init") // Each test calls activate().
class SamComponentTest {
    @TempDir
    Path state;

    private final Map<String, String> properties = new HashMap<>();
    private SamComponent component;

    @AfterEach
    void deactivate() {
        component.deactivate();
    }

    @Test
    void startsAtTheFirstRequestOtherThanAQuery() throws Exception {
        activate();
        assertFalse(Files.exists(state.resolve("sam")));
        assertEquals("There is no application shop.", failureOfStart());
        assertTrue(isStarted());
    }

    @Test
    void startsImmediatelyIfLazyStartIsOff() throws Exception {
        properties.put("carousel.sam.lazy", "false");
        activate();
        assertTrue(isStarted());
    }

    @Test
    void startsImmediatelyIfProcessesMayBeLeftOver() throws Exception {
        Files.createDirectories(state.resolve("sam/shop"));
        activate();
        assertTrue(isStarted());
    }

    @Test
    void ignoresTheFilesOfAnEarlierSupervisorWithoutApplications() throws Exception {
        Files.createFile(Files.createDirectories(state.resolve("sam")).resolve(".guard.sh"));
        activate();
        assertFalse(isStarted());
    }

    @Test
    void reportsAFailedStartAndTriesAgain() throws Exception {
        Path obstacle = Files.createFile(state.resolve("sam"));
        activate();
        String failure = failureOfStart();
        assertTrue(failure.startsWith("Process supervision cannot start in " + obstacle), failure);
        Files.delete(obstacle);
        assertEquals("There is no application shop.", failureOfStart());
    }

    /** Activates the component, and waits for its first task by querying the applications. */
    private void activate() throws IOException, InterruptedException, ExecutionException {
        properties.put("carousel.state", state.toString());
        component = new SamComponent(fake(BundleContext.class), null);
        assertEquals(List.of(), component.applications().get());
    }

    private boolean isStarted() {
        return Files.exists(state.resolve("sam/.address"));
    }

    private String failureOfStart() {
        Throwable cause = assertThrows(ExecutionException.class, component.start("shop")::get)
                .getCause();
        return cause == null ? "" : String.valueOf(cause.getMessage());
    }

    /** Returns part of a running framework that has no services. */
    private <T> T fake(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "getProperty" -> properties.get(String.valueOf(arguments[0]));
                    case "getBundle" -> fake(Bundle.class);
                    case "getBundleContext" -> fake(BundleContext.class);
                    case "getState" -> Bundle.ACTIVE;
                    case "getServiceReferences" -> List.of();
                    case "registerService" -> fake(ServiceRegistration.class);
                    case "unregister" -> null;
                    default -> throw new UnsupportedOperationException(method.getName());
                }));
    }
}
