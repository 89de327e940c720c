package carousel.recorder.internal;

import java.util.Map;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.log.Logger;
import org.osgi.service.log.LoggerFactory;

/**
 * Gives the component runtime loggers with a {@link DebugLevelCache}. The runtime checks its log level thousands of
 * times while a node starts, and Felix's log service formats two strings for each check.
 *
 * <p>The runtime uses the logger factory with the highest ranking, so this component registers one that forwards to the
 * log service. Other bundles that use it get the log service's own loggers.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class ComponentRuntimeLog {
    private static final String RUNTIME_BUNDLE = "org.apache.felix.scr";

    /** The service property that keeps this component from forwarding to itself. */
    private static final String FORWARDING = "carousel.log.forwarding";

    private final ServiceRegistration<LoggerFactory> registration;

    @Activate
    public ComponentRuntimeLog(
            BundleContext context,
            @Reference(target = "(!(" + FORWARDING + "=*))", policyOption = ReferencePolicyOption.GREEDY)
                    LoggerFactory logService) {
        registration = context.registerService(
                LoggerFactory.class,
                new FactoryPerBundle(logService),
                FrameworkUtil.asDictionary(Map.of(FORWARDING, true, Constants.SERVICE_RANKING, Integer.MAX_VALUE)));
    }

    @Deactivate
    void stop() {
        registration.unregister();
    }

    private static final class FactoryPerBundle implements ServiceFactory<LoggerFactory> {
        private final LoggerFactory logService;

        FactoryPerBundle(LoggerFactory logService) {
            this.logService = logService;
        }

        @Override
        public LoggerFactory getService(Bundle user, ServiceRegistration<LoggerFactory> registration) {
            return new ForwardingFactory(logService, user);
        }

        @Override
        public void ungetService(Bundle user, ServiceRegistration<LoggerFactory> registration, LoggerFactory factory) {
            // A forwarding factory holds no resources.
        }
    }

    private static final class ForwardingFactory implements LoggerFactory {
        private final LoggerFactory logService;
        private final Bundle user;

        ForwardingFactory(LoggerFactory logService, Bundle user) {
            this.logService = logService;
            this.user = user;
        }

        @Override
        public Logger getLogger(String name) {
            return getLogger(name, Logger.class);
        }

        @Override
        public Logger getLogger(Class<?> owner) {
            return getLogger(owner.getName());
        }

        @Override
        public <L extends Logger> L getLogger(String name, Class<L> type) {
            return getLogger(user, name, type);
        }

        @Override
        public <L extends Logger> L getLogger(Class<?> owner, Class<L> type) {
            return getLogger(owner.getName(), type);
        }

        @Override
        public <L extends Logger> L getLogger(Bundle bundle, String name, Class<L> type) {
            L logger = logService.getLogger(bundle, name, type);
            return RUNTIME_BUNDLE.equals(user.getSymbolicName())
                    ? DebugLevelCache.wrap(logger, type, System::nanoTime)
                    : logger;
        }
    }
}
