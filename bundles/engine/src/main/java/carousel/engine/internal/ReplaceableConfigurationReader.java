package carousel.engine.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.ExitStatus;
import carousel.api.internal.config.ConfigurationDraft;
import carousel.api.internal.config.ConfigurationReader;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * A stable proxy for the corosync.conf reader. It is registered when the first reader appears and stays registered when
 * that reader goes away, so the reader bundle can be replaced without restarting the node. A running node only needs a
 * reader for a reload, which fails while there is none.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {},
        immediate = true)
public final class ReplaceableConfigurationReader implements ConfigurationReader {
    /** The service property that identifies this proxy. */
    static final String PROXY_PROPERTY = "carousel.lasting";

    private final BundleContext context;

    /** The current reader, if any. This field and {@code registration} are guarded by this object's lock. */
    private @Nullable ConfigurationReader reader;

    private @Nullable ServiceRegistration<ConfigurationReader> registration;

    @Activate
    public ReplaceableConfigurationReader(BundleContext context) {
        this.context = context;
    }

    @Reference(
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            cardinality = ReferenceCardinality.OPTIONAL,
            target = "(!(" + PROXY_PROPERTY + "=true))")
    void bindReader(ConfigurationReader bound) {
        boolean isFirst;
        synchronized (this) {
            reader = bound;
            isFirst = registration == null;
        }
        if (isFirst) {
            Dictionary<String, Object> properties = FrameworkUtil.asDictionary(
                    Map.of(PROXY_PROPERTY, true, Constants.SERVICE_RANKING, Integer.MIN_VALUE));
            ServiceRegistration<ConfigurationReader> made =
                    context.registerService(ConfigurationReader.class, this, properties);
            synchronized (this) {
                registration = made;
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    synchronized void unbindReader(ConfigurationReader unbound) {
        if (reader == unbound) {
            reader = null;
        }
    }

    @Deactivate
    void deactivate() {
        ServiceRegistration<ConfigurationReader> made;
        synchronized (this) {
            made = registration;
            registration = null;
        }
        if (made != null) {
            made.unregister();
        }
    }

    private synchronized ConfigurationReader reader(Path file) throws ConfigurationException {
        if (reader == null) {
            throw new ConfigurationException(
                    ExitStatus.CONFIGURATION,
                    List.of(new ConfigurationProblem(
                            file.toString(),
                            0,
                            "Cannot read " + file + ": the bundle carousel.config is not active",
                            "")));
        }
        return reader;
    }

    @Override
    public ClusterConfiguration read(Path file, @Nullable String hostName) throws ConfigurationException {
        return reader(file).read(file, hostName);
    }

    @Override
    public synchronized CompletableFuture<List<InetAddress>> lookUp(String hostName) {
        return reader == null
                ? CompletableFuture.failedFuture(new IllegalStateException("The bundle carousel.config is not active"))
                : reader.lookUp(hostName);
    }

    @Override
    public ClusterConfiguration check(Path file, @Nullable String hostName) throws ConfigurationException {
        return reader(file).check(file, hostName);
    }

    @Override
    public ReloadPlan reread(ClusterConfiguration running, @Nullable String hostName) throws ConfigurationException {
        return reader(running.file()).reread(running, hostName);
    }

    @Override
    public ReloadPlan change(
            ClusterConfiguration running, @Nullable String hostName, String key, @Nullable CmapValue value)
            throws ConfigurationException {
        return reader(running.file()).change(running, hostName, key, value);
    }

    @Override
    public ConfigurationDraft draft(ClusterConfiguration running, @Nullable String hostName)
            throws ConfigurationException {
        return reader(running.file()).draft(running, hostName);
    }

    @Override
    public ConfigurationDraft draft(
            ClusterConfiguration running, @Nullable String hostName, String key, @Nullable CmapValue value)
            throws ConfigurationException {
        return reader(running.file()).draft(running, hostName, key, value);
    }
}
