package carousel.replacement.settings;

import carousel.common.lifecycle.TimedCall;
import carousel.common.log.Futures;
import java.io.IOException;
import java.util.Dictionary;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.cm.ManagedService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes configurations, and times the starts and stops of components that follow. Felix delivers all events of Config
 * Admin in order on one thread, so the deletion of a dummy configuration runs a task there after all earlier events.
 */
public final class ConfigurationWriter {
    private static final String BARRIER_PREFIX = "carousel.barrier.";

    private static final AtomicLong BARRIERS = new AtomicLong();

    /** A component may use the timeouts of both its stop and its start. */
    private static final long DELIVERY_SECONDS = TimedCall.STOP_SECONDS + TimedCall.START_SECONDS;

    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final BundleContext context;
    private final ConfigurationAdmin admin;

    private interface Change {
        void apply() throws IOException;
    }

    public ConfigurationWriter(BundleContext caller, ConfigurationAdmin admin) {
        // The listeners must outlive the caller's bundle, or a timed call would stay open.
        context = caller.getBundle(Constants.SYSTEM_BUNDLE_ID).getBundleContext();
        this.admin = admin;
    }

    /** Returns whether an event concerns one of the dummy configurations. */
    public static boolean isBarrier(String pid) {
        return pid.startsWith(BARRIER_PREFIX);
    }

    /** Sets the properties of a configuration, and returns whether they have changed. */
    public boolean update(Configuration configuration, Map<String, ?> properties) throws IOException {
        Dictionary<String, Object> before = configuration.getProperties();
        if (before != null) {
            before.remove(Constants.SERVICE_PID);
            before.remove(ConfigurationAdmin.SERVICE_FACTORYPID);
            if (properties.equals(FrameworkUtil.asMap(before))) {
                return false;
            }
        }
        timed(
                () -> before == null ? TimedCall.start(context, null) : TimedCall.restart(context),
                () -> configuration.update(FrameworkUtil.asDictionary(properties)));
        return true;
    }

    public void delete(Configuration configuration) throws IOException {
        timed(() -> TimedCall.stop(context, null), configuration::delete);
    }

    private void timed(Supplier<TimedCall> timer, Change change) throws IOException {
        AtomicReference<TimedCall> events = new AtomicReference<>();
        AtomicReference<TimedCall> updates = new AtomicReference<>();
        // Both barriers exist before the first is passed, so that a full disk cannot leave the call open.
        Configuration end = barrier(() -> close(events));
        try {
            barrier(() -> events.set(timer.get())).delete();
            afterEarlierUpdates(() -> updates.set(timer.get()));
            change.apply();
        } finally {
            afterEarlierUpdates(() -> close(updates));
            end.delete();
        }
    }

    private static void close(AtomicReference<TimedCall> call) {
        Optional.ofNullable(call.get()).ifPresent(TimedCall::close);
    }

    /** Blocks until the components have received all earlier changes, or logs that they have not. */
    public void awaitDelivery() throws IOException, InterruptedException {
        CountDownLatch delivered = new CountDownLatch(1);
        barrier(delivered::countDown).delete();
        if (!delivered.await(DELIVERY_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn(
                    "Config Admin has not delivered its events within {} s; components may keep outdated settings",
                    DELIVERY_SECONDS);
        }
    }

    private static String nextPid() {
        return BARRIER_PREFIX + BARRIERS.incrementAndGet();
    }

    /** Runs a task on the second thread of Config Admin, which calls each managed service once when it is registered. */
    private void afterEarlierUpdates(Runnable task) {
        CompletableFuture<ServiceRegistration<?>> registration = new CompletableFuture<>();
        ManagedService service = properties -> {
            task.run();
            Futures.logFailure(registration.thenAccept(ServiceRegistration::unregister), LOG, "Removing a barrier");
        };
        registration.complete(context.registerService(
                ManagedService.class, service, FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_PID, nextPid()))));
    }

    /** Returns a dummy configuration whose deletion runs a task. */
    private Configuration barrier(Runnable task) throws IOException {
        String pid = nextPid();
        Configuration barrier = admin.getConfiguration(pid, "?");
        AtomicReference<ServiceRegistration<?>> registration = new AtomicReference<>();
        ConfigurationListener listener = event -> {
            ServiceRegistration<?> own = event.getPid().equals(pid) ? registration.getAndSet(null) : null;
            if (own != null) {
                task.run();
                own.unregister();
            }
        };
        registration.set(context.registerService(ConfigurationListener.class, listener, null));
        return barrier;
    }
}
