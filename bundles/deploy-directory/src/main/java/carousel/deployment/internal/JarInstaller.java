package carousel.deployment.internal;

import carousel.api.internal.ServiceReport;
import carousel.api.node.Node;
import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import carousel.api.service.ClusterService;
import carousel.common.log.Futures;
import carousel.replacement.BundleReplacer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.apache.felix.fileinstall.ArtifactInstaller;
import org.apache.felix.fileinstall.ArtifactListener;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes over the jars from FileInstall, which would remove a working bundle before it has read the new one. */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {ArtifactInstaller.class, ArtifactListener.class, ServiceReport.Source.class},
        // FileInstall asks the listener with the highest ranking first.
        property = "service.ranking:Integer=1001",
        immediate = true)
public final class JarInstaller
        implements ArtifactInstaller, ServiceReport.Source, SynchronousBundleListener, ServiceListener {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String FILE_INSTALL = "org.apache.felix.fileinstall";
    private static final long DEFAULT_POLL_MILLIS = 2000;
    private static final String NODE_OR_SERVICE =
            "(|(objectClass=" + Node.class.getName() + ")(objectClass=" + ClusterService.class.getName() + "))";

    private final BundleContext context;
    private final UndeployedJars undeployed = new UndeployedJars();
    private final RewrittenJars rewritten = new RewrittenJars();
    private final DeployedFiles files;
    private final ExecutorService retries = ThreadPools.upTo(1, "carousel-deployment-retry", Duration.ofSeconds(1));

    /** Collects the files of the first scan, which FileInstall runs while it starts. Null at other times. Guarded by this. */
    private @Nullable List<File> firstScan;

    private final Thread poller = DaemonThreads.create("carousel-deployment", this::pollRewrittenJars);

    /** Spares a node without deployed jars the polling, and the search for conflicts. */
    private final AtomicBoolean hasSeenJar = new AtomicBoolean();

    /** @param check the launcher's signature check, which returns why a jar is rejected, or an empty string */
    @Activate
    public JarInstaller(
            BundleContext context,
            @Reference(target = "(carousel.check=signature)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    UnaryOperator<String> check)
            throws InvalidSyntaxException {
        this.context = context;
        String state = context.getProperty("carousel.state");
        WorkingJars working =
                new WorkingJars(state == null ? context.getDataFile("deployed").toPath() : Path.of(state, "deployed"));
        files = new DeployedFiles(context, check == null ? file -> "" : check, working, undeployed);
        context.addBundleListener(this);
        context.addServiceListener(this, NODE_OR_SERVICE);
    }

    @Deactivate
    public void close() {
        context.removeBundleListener(this);
        context.removeServiceListener(this);
        retries.shutdown();
        poller.interrupt();
    }

    @Override
    public boolean canHandle(File file) {
        if (file.getName().matches(".*\\.(cfg|properties|txt|xml)")) {
            return false;
        }
        // FileInstall itself would deploy a bundle with any other name, so this class takes those too and ignores them.
        // For a directory, FileInstall passes a temporary jar.
        return file.getName().endsWith(".jar") || isBundle(file);
    }

    private static boolean isBundle(File file) {
        try (JarFile jar = new JarFile(file, false)) {
            Manifest manifest = jar.getManifest();
            return manifest != null && manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME) != null;
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void install(File file) throws InterruptedException {
        // Programs such as Ansible write hidden temporary jars, and a Kubernetes volume has directories like "..data".
        if (file.getName().startsWith(".")) {
            return;
        }
        if (!file.getName().endsWith(".jar") || file.isDirectory()) {
            LOGGER.info("{} is ignored: only files named *.jar are deployed", file);
            return;
        }
        rewritten.reading(file);
        if (!hasSeenJar.getAndSet(true)) {
            DaemonThreads.startWhenPossible(poller);
        }
        synchronized (this) {
            if (firstScan != null) {
                firstScan.add(file);
                return;
            }
        }
        files.changed(file);
    }

    @Override
    public void update(File file) throws InterruptedException {
        install(file);
    }

    @Override
    public void uninstall(File file) throws BundleException, IOException, InterruptedException {
        rewritten.forget(file);
        files.deleted(file);
    }

    /** Deploys the changed jars that FileInstall misses, and polls as often as it does. */
    private void pollRewrittenJars() {
        String poll = Objects.requireNonNullElse(context.getProperty("felix.fileinstall.poll"), "");
        long intervalMillis = poll.matches("[1-9][0-9]{0,8}") ? Long.parseLong(poll) : DEFAULT_POLL_MILLIS;
        try {
            while (!retries.isShutdown()) {
                for (File file : rewritten.scan()) {
                    retries.execute(Futures.loggingFailure(LOGGER, "Deploying " + file, () -> redeploy(file)));
                }
                Thread.sleep(intervalMillis);
            }
        } catch (InterruptedException | RejectedExecutionException e) {
            LOGGER.debug("The deployed jars are no longer polled, because the bundle stops.");
        }
    }

    private void redeploy(File file) {
        try {
            if (file.exists()) {
                files.changed(file);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public CompletableFuture<ServiceReport> report(ServiceReport.Query query) {
        return CompletableFuture.completedFuture(ServiceReport.of(undeployed.problems()));
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        if (BundleReplacer.isCopy(event.getBundle()) || Thread.holdsLock(files)) {
            return;
        }
        if (FILE_INSTALL.equals(event.getBundle().getSymbolicName())) {
            fileInstallChanged(event.getType());
        } else if (event.getType() == BundleEvent.INSTALLED || event.getType() == BundleEvent.UPDATED) {
            retries.execute(Futures.loggingFailure(LOGGER, "Deploying the waiting jars", this::retry));
        }
    }

    /** The jars of the first scan start before the node, so their start cannot show a conflict of service ids. */
    @Override
    public void serviceChanged(ServiceEvent event) {
        if (hasSeenJar.get() && event.getType() == ServiceEvent.REGISTERED) {
            retries.execute(Futures.loggingFailure(LOGGER, "Checking the ids of services", this::checkServiceIds));
        }
    }

    private void checkServiceIds() {
        try {
            // During an update, the new version of a service may wait for the old one.
            new BundleReplacer(context).awaitIdle();
            files.rejectIdConflicts();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void fileInstallChanged(int event) {
        List<File> found;
        synchronized (this) {
            found = firstScan;
            firstScan = event == BundleEvent.STARTING ? new ArrayList<>() : null;
        }
        try {
            // Otherwise the first scan has not happened yet.
            if (found != null
                    && event == BundleEvent.STARTED
                    && Boolean.parseBoolean(context.getProperty("felix.fileinstall.noInitialDelay"))) {
                files.foundAtStart(found);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void retry() {
        try {
            // An update must start its bundles itself, or it would check them before their components are active.
            new BundleReplacer(context).awaitIdle();
            files.retryUnresolved();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
