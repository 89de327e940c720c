package carousel.engine.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;

/** Uses a real framework, because the cache depends on when that sends its events. The services are strings. */
class OsgiServicesTest {
    private Framework framework;
    private BundleContext context;
    private OsgiServices services;

    @BeforeEach
    void start(@TempDir Path directory) throws BundleException {
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(Constants.FRAMEWORK_STORAGE, directory.toString(), "felix.log.level", "0"));
        framework.start();
        context = framework.getBundleContext();
        services = new OsgiServices(context);
        context.addServiceListener(services);
    }

    @AfterEach
    void stop() throws BundleException, InterruptedException {
        framework.stop();
        framework.waitForStop(0);
    }

    private ServiceRegistration<String> register(String service) {
        return context.registerService(String.class, service, null);
    }

    /** Registers a service that a lookup activates, as for a delayed component. The result null is a failure. */
    private void registerDelayed(Supplier<@Nullable String> activation) {
        ServiceFactory<String> factory = new ServiceFactory<>() {
            @Override
            public @Nullable String getService(Bundle bundle, ServiceRegistration<String> registration) {
                return activation.get();
            }

            @Override
            public void ungetService(Bundle bundle, ServiceRegistration<String> registration, String service) {}
        };
        context.registerService(String.class, factory, null);
    }

    private List<String> found() {
        return services.all(String.class).stream()
                .map(NodeServices.Found::service)
                .toList();
    }

    @Test
    void remembersTheServicesWhileNoEventArrives() {
        register("a");
        assertSame(services.all(String.class), services.all(String.class));
    }

    @Test
    void seesAServiceThatAppears() {
        assertEquals(List.of(), found());
        register("a");
        assertEquals(List.of("a"), found());
        register("b");
        assertEquals(List.of("a", "b"), found());
    }

    @Test
    void seesAServiceThatDisappears() {
        ServiceRegistration<String> registration = register("a");
        assertEquals(List.of("a"), found());
        registration.unregister();
        assertEquals(List.of(), found());
    }

    /** No further event follows the one that announces the removal. */
    @Test
    void lookupDuringTheRemovalDoesNotKeepTheService() {
        ServiceRegistration<String> registration = register("a");
        context.addServiceListener(_ -> found());
        registration.unregister();
        assertEquals(List.of(), found());
    }

    @Test
    void seesANewRanking() {
        register("a");
        ServiceRegistration<String> second = register("b");
        assertEquals(List.of("a", "b"), found());
        second.setProperties(FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_RANKING, 1)));
        assertEquals(List.of("b", "a"), found());
    }

    @Test
    void seesAServiceThatActivatesAfterAFailure() {
        AtomicBoolean isRepaired = new AtomicBoolean();
        register("a");
        registerDelayed(() -> isRepaired.get() ? "b" : null);
        assertEquals(List.of("a"), found());
        isRepaired.set(true);
        assertEquals(List.of("a", "b"), found());
    }

    @Test
    void seesAServiceThatAppearsDuringALookup() {
        registerDelayed(() -> {
            register("b");
            return "a";
        });
        assertEquals(List.of("a"), found());
        assertEquals(List.of("a", "b"), found());
    }
}
