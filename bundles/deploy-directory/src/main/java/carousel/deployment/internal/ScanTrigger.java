package carousel.deployment.internal;

import carousel.api.process.DaemonThreads;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes FileInstall scan its directories when there is a reason to, so that it need not poll. The reasons are a changed
 * file, and any event after which FileInstall retries what it could not deploy: a changed bundle, a new start level or
 * a new handler for files. This applies only if the framework property {@code felix.fileinstall.poll} is 0.
 * Otherwise FileInstall polls, and this class polls at the same interval for the changes that FileInstall misses.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class ScanTrigger implements BundleListener, FrameworkListener, ServiceListener {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** The time between scans. A file is deployed when it has not changed for this long. */
    private static final long INTERVAL_MILLIS = 500;

    private static final String FILE_HANDLERS = "(objectClass=org.apache.felix.fileinstall.Artifact*)";

    private final BundleContext context;
    private final @Nullable ScanScheduler scheduler;
    private final @Nullable Thread poller;

    @Activate
    public ScanTrigger(BundleContext context, @Reference JarInstaller jars) throws IOException, InvalidSyntaxException {
        this(context, jars, INTERVAL_MILLIS);
    }

    ScanTrigger(BundleContext context, JarInstaller jars, long intervalMillis)
            throws IOException, InvalidSyntaxException {
        this.context = context;
        String poll = Objects.requireNonNullElse(context.getProperty("felix.fileinstall.poll"), "");
        if (!poll.equals("0")) {
            long pollMillis = poll.matches("[1-9][0-9]{0,8}") ? Long.parseLong(poll) : intervalMillis;
            scheduler = null;
            poller = DaemonThreads.startWhenPossible(
                    DaemonThreads.create("carousel-deployment", () -> poll(jars, pollMillis)));
            return;
        }
        poller = null;
        String setting = Objects.requireNonNullElse(context.getProperty("felix.fileinstall.dir"), "./load");
        List<String> names = Stream.of(setting.split(",", -1))
                .map(name -> setting.contains(",") ? name.trim() : name)
                .filter(name -> !name.isEmpty())
                .toList();
        List<Path> directories = new ArrayList<>();
        for (String name : names) {
            // FileInstall also resolves the links in this path only once.
            directories.add(new File(name).getCanonicalFile().toPath());
        }
        FileInstallThreads fileInstall = new FileInstallThreads(names);
        BooleanSupplier scan = () -> {
            jars.scanForRewrittenJars();
            return fileInstall.scan();
        };
        scheduler = new ScanScheduler(directories, intervalMillis, scan, Mounts::read);
        context.addBundleListener(this);
        context.addFrameworkListener(this);
        context.addServiceListener(this, FILE_HANDLERS);
    }

    private static void poll(JarInstaller jars, long intervalMillis) {
        try {
            while (true) {
                Thread.sleep(intervalMillis);
                jars.scanForRewrittenJars();
            }
        } catch (InterruptedException e) {
            LOGGER.debug("The deployed jars are no longer polled, because the bundle stops.");
        }
    }

    @Deactivate
    public void close() {
        if (poller != null) {
            poller.interrupt();
        }
        if (scheduler != null) {
            context.removeBundleListener(this);
            context.removeFrameworkListener(this);
            context.removeServiceListener(this);
            scheduler.close();
            if (context.getBundle(0).getState() == Bundle.ACTIVE) {
                LOGGER.info("Hot deployment is suspended until the bundle carousel.deployment is started again.");
            }
        }
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        // A bundle that fails to start fires STOPPED, which is no reason to try again.
        if (event.getType() != BundleEvent.STOPPED) {
            requestScan();
        }
    }

    @Override
    public void frameworkEvent(FrameworkEvent event) {
        if (event.getType() == FrameworkEvent.STARTED || event.getType() == FrameworkEvent.STARTLEVEL_CHANGED) {
            requestScan();
        }
    }

    @Override
    public void serviceChanged(ServiceEvent event) {
        requestScan();
    }

    /** Returns whether no scan is planned. */
    boolean isIdle() {
        return scheduler == null || scheduler.isIdle();
    }

    private void requestScan() {
        if (scheduler != null) {
            scheduler.requestScan();
        }
    }
}
