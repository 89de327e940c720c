package carousel.deployment.internal;

import carousel.api.os.FileErrors;
import carousel.replacement.settings.ConfigurationWriter;
import carousel.text.SettingsFile;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;
import org.apache.felix.fileinstall.ArtifactInstaller;
import org.apache.felix.fileinstall.ArtifactListener;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes each file {@code PID.cfg} or {@code FACTORY-NAME.cfg} to Config Admin. It replaces FileInstall's own reader, which assumes ISO 8859-1 and
 * drops parts of values without a message.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {ArtifactInstaller.class, ArtifactListener.class},
        // FileInstall asks the listener with the highest ranking first.
        property = "service.ranking:Integer=1000",
        immediate = true)
public final class SettingsInstaller implements ArtifactInstaller {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String EXTENSION = ".cfg";

    /** The property that records which file a configuration came from. FileInstall uses the same name. */
    private static final String FILE_NAME = "felix.fileinstall.filename";

    private static final String ANY_BUNDLE = "?";

    private static final Duration REWRITE_TIMEOUT = Duration.ofSeconds(5);

    private final BundleContext context;
    private final ConfigurationAdmin admin;
    private final ConfigurationWriter writer;
    private final UnreadSettings unread;

    @Activate
    public SettingsInstaller(
            BundleContext context, @Reference ConfigurationAdmin admin, @Reference UnreadSettings unread) {
        this.context = context;
        this.admin = admin;
        this.writer = new ConfigurationWriter(context, admin);
        this.unread = unread;
    }

    @Override
    public boolean canHandle(File file) {
        return file.getName().endsWith(EXTENSION) && !file.getName().equals(EXTENSION);
    }

    @Override
    public void install(File file) {
        try {
            SettingsFile settings = SettingsFile.read(file.toPath(), context::getProperty);
            settings.errors().forEach(error -> LOGGER.error("{}", error));
            settings.warnings().forEach(warning -> LOGGER.warn("{}", warning));
            Map<String, Object> properties = new HashMap<>(settings.values());
            properties.put(FILE_NAME, location(file));
            Configuration configuration = configuration(file);
            writer.update(configuration, properties);
            String factory = configuration.getFactoryPid();
            unread.watch(file, factory == null ? configuration.getPid() : factory);
        } catch (IOException | IllegalArgumentException e) {
            LOGGER.error("{} is ignored, and the previous settings remain in effect: {}", file, FileErrors.reason(e));
        }
    }

    @Override
    public void update(File file) throws InterruptedException {
        // The new content is a change of its own, which FileInstall reports once it is complete.
        if (!EmptyFiles.isBeingRewritten(file, REWRITE_TIMEOUT)) {
            install(file);
        }
    }

    @Override
    public void uninstall(File file) throws IOException {
        Configuration configuration = configuration(file);
        Dictionary<String, Object> properties = configuration.getProperties();
        // Keep the configuration if another file or the cluster-wide administration has overwritten it.
        if (properties == null || location(file).equals(properties.get(FILE_NAME))) {
            writer.delete(configuration);
        }
    }

    private Configuration configuration(File file) throws IOException {
        String name = file.getName().substring(0, file.getName().length() - EXTENSION.length());
        int dash = name.indexOf('-');
        return dash > 0
                ? admin.getFactoryConfiguration(name.substring(0, dash), name.substring(dash + 1), ANY_BUNDLE)
                : admin.getConfiguration(name, ANY_BUNDLE);
    }

    private static String location(File file) {
        return file.getAbsoluteFile().toURI().toString();
    }
}
