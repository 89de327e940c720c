package carousel.blocks.internal.jmx;

import carousel.blocks.admin.Administration;
import carousel.common.log.Futures;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.management.InstanceAlreadyExistsException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a coordinator's bean in the platform MBean server, as {@code carousel:type=Coordinator,group="NAME",index=N}.
 * The index is the lowest free one from 1, so the name is the same in every JVM that runs one member of the group.
 */
public final class BeanRegistration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BeanRegistration.class);

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private BeanRegistration() {}

    /**
     * Registers a bean in the background, because the first use of JMX in a JVM loads several hundred classes. A
     * failure is only logged.
     */
    public static BeanRegistration start(Administration administration, Executor executor) {
        BeanRegistration registration = new BeanRegistration();
        executor.execute(() -> registration.register(administration));
        return registration;
    }

    private void register(Administration administration) {
        if (closed.isDone()) {
            return;
        }
        try {
            // If close was called in the meantime, this thread unregisters the bean. Otherwise the closing one does.
            Futures.ignore(closed.thenRun(PlatformServer.register(administration)));
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("The group \"{}\" cannot be managed through JMX: {}", administration.group(), e.toString());
        }
    }

    /** Unregisters the bean, which would otherwise keep the coordinator and its class loader alive. Thread-safe. */
    @Override
    public void close() {
        closed.complete(null);
    }

    /** Holds all uses of JMX, so that the outer class also loads in a runtime without the module java.management. */
    private static final class PlatformServer {
        /** Registers a bean, and returns the action that unregisters it. */
        static Runnable register(Administration administration) {
            MBeanServer server = ManagementFactory.getPlatformMBeanServer();
            CoordinatorBean bean = new CoordinatorBean(administration);
            String prefix = "carousel:type=Coordinator,group=" + ObjectName.quote(administration.group()) + ",index=";
            // Only the server knows the free names, because other class loaders may have copies of this class.
            for (int index = 1; ; index++) {
                try {
                    ObjectName name = server.registerMBean(bean, new ObjectName(prefix + index))
                            .getObjectName();
                    return () -> unregister(server, name);
                } catch (InstanceAlreadyExistsException e) {
                    LOG.trace("The JMX name {}{} is taken", prefix, index);
                } catch (JMException e) {
                    throw new IllegalStateException(e);
                }
            }
        }

        private static void unregister(MBeanServer server, ObjectName name) {
            try {
                server.unregisterMBean(name);
            } catch (JMException | RuntimeException e) {
                LOG.warn("Cannot unregister the JMX bean {}: {}", name, e.toString());
            }
        }
    }
}
