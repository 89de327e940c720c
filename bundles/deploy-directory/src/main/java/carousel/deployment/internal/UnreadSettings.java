package carousel.deployment.internal;

import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.io.File;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.felix.fileinstall.ArtifactInstaller;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a settings file that no bundle reads, because its name is misspelt or the distribution lacks its bundle. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = UnreadSettings.class)
public final class UnreadSettings {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** The delay before a file is checked, so that a bundle deployed together with its settings can start first. */
    private static final long DELAY_MILLIS = 3000;

    private static final String MANAGED_SERVICES = "(objectClass=org.osgi.service.cm.ManagedService*)";

    private final BundleContext context;
    private final ServiceComponentRuntime components;
    private final ScheduledThreadPoolExecutor timer = ThreadPools.timer("carousel-unread-settings");

    @Activate
    public UnreadSettings(BundleContext context, @Reference ServiceComponentRuntime components) {
        this.context = context;
        this.components = components;
        timer.setKeepAliveTime(DELAY_MILLIS, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Cancels the pending checks. */
    @Deactivate
    public void close() {
        timer.shutdownNow();
    }

    /** Logs a warning after a delay if no bundle reads the configuration by then. */
    void watch(File file, String pid) {
        Runnable task = Futures.loggingFailure(LOGGER, "Checking " + file, () -> check(file, pid));
        Futures.ignore(timer.schedule(task, DELAY_MILLIS, TimeUnit.MILLISECONDS));
    }

    private void check(File file, String pid) {
        // While FileInstall is starting, it may still start bundles from the deploy directory, so check again later.
        if (FrameworkUtil.getBundle(ArtifactInstaller.class).getState() == Bundle.STARTING) {
            watch(file, pid);
        } else if (file.exists() && !isReadByComponent(pid) && !isReadByManagedService(pid)) {
            LOGGER.warn(
                    "{} has no effect yet: no running bundle reads a configuration named {}."
                            + " Correct the name of the file, or deploy the bundle that reads it.",
                    file,
                    pid);
        }
    }

    private boolean isReadByComponent(String pid) {
        return components.getComponentDescriptionDTOs().stream()
                .anyMatch(component -> !"ignore".equals(component.configurationPolicy)
                        && List.of(component.configurationPid).contains(pid));
    }

    private boolean isReadByManagedService(String pid) {
        String escaped = pid.replaceAll("[\\\\*()]", "\\\\$0");
        try {
            ServiceReference<?>[] services = context.getAllServiceReferences(
                    null, "(&" + MANAGED_SERVICES + "(" + Constants.SERVICE_PID + "=" + escaped + "))");
            return services != null;
        } catch (InvalidSyntaxException e) {
            throw new AssertionError("The service filter is invalid although the PID was escaped.", e);
        }
    }
}
