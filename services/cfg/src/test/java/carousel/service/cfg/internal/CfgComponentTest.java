package carousel.service.cfg.internal;

import static org.junit.jupiter.api.Assertions.assertNotSame;

import carousel.api.config.LoggingConfiguration;
import carousel.api.internal.log.LogTargets;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.osgi.framework.BundleContext;

class CfgComponentTest {
    private static final long TIMEOUT_SECONDS = 10;

    @Test
    void actionAfterReopenDoesNotRunOnLogThread() throws Exception {
        CompletableFuture<Void> reopened = new CompletableFuture<>();
        CfgComponent cfg = new CfgComponent((BundleContext) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BundleContext.class}, (proxy, method, arguments) -> null));
        cfg.logTargets = new LogTargets() {
            @Override
            public void apply(LoggingConfiguration settings) {}

            @Override
            public CompletableFuture<Void> reopen() {
                return reopened;
            }
        };
        CompletableFuture<Thread> actionThread = cfg.reopenLogFiles().thenApply(done -> Thread.currentThread());

        Thread logThread = new Thread(() -> reopened.complete(null), "log");
        logThread.start();
        logThread.join();

        assertNotSame(logThread, actionThread.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
}
