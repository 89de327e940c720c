package carousel.replacement.settings;

import carousel.text.SettingsFile;
import java.io.File;
import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** Passes the files {@code PID.cfg} and {@code FACTORY-NAME.cfg} to Config Admin. */
public final class LocalSettings {
    private static final String EXTENSION = ".cfg";

    /** The property that records which file a configuration came from. FileInstall uses the same name. */
    private static final String FILE_NAME = "felix.fileinstall.filename";

    private static final String ANY_BUNDLE = "?";

    private final ConfigurationAdmin admin;
    private final ConfigurationWriter writer;

    public LocalSettings(BundleContext context, ConfigurationAdmin admin) {
        this.admin = admin;
        this.writer = new ConfigurationWriter(context, admin);
    }

    public static boolean isSettingsFile(File file) {
        return file.getName().endsWith(EXTENSION) && !file.getName().equals(EXTENSION);
    }

    /** Applies the content of a file, and returns the PID by which a component reads it. */
    public String apply(File file, SettingsFile content) throws IOException {
        Map<String, Object> properties = new HashMap<>(content.values());
        properties.put(FILE_NAME, location(file));
        Configuration configuration = configuration(file);
        writer.update(configuration, properties);
        String factory = configuration.getFactoryPid();
        return factory == null ? configuration.getPid() : factory;
    }

    /** Deletes the configuration of a file, unless another file or the cluster-wide administration has overwritten it. */
    public void remove(File file) throws IOException {
        Configuration configuration = configuration(file);
        Dictionary<String, Object> properties = configuration.getProperties();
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
