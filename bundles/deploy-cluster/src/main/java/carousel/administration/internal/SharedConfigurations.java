package carousel.administration.internal;

import carousel.api.os.FileErrors;
import carousel.replacement.settings.ConfigurationWriter;
import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes shared configurations to Config Admin. A node's local configuration, such as a file in {@code etc}, is never
 * overwritten.
 */
final class SharedConfigurations implements Configurations {
    /** The property that distinguishes a shared configuration from a local one. */
    static final String MARK = "carousel.shared";

    /** The Config Admin location that makes a configuration available to any bundle. */
    private static final String ANY_LOCATION = "?";

    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");

    private final ConfigurationWriter writer;
    private final ConfigurationAdmin admin;
    private final List<String> groups;

    SharedConfigurations(BundleContext context, ConfigurationAdmin admin, List<String> groups) {
        this.writer = new ConfigurationWriter(context, admin);
        this.admin = admin;
        this.groups = groups;
    }

    @Override
    public Map<String, String> apply(Catalogue catalogue) {
        Map<String, Map<String, String>> wanted = catalogue.configurations(groups);
        Set<String> pids = new TreeSet<>(wanted.keySet());
        pids.addAll(present());
        Map<String, String> problems = new HashMap<>();
        for (String pid : pids) {
            try {
                write(pid, wanted.get(pid));
            } catch (AdministrationException e) {
                problems.put(pid, e.reason());
            } catch (IOException | IllegalStateException | IllegalArgumentException e) {
                problems.put(pid, "Config Admin rejected it: " + FileErrors.reason(e));
            }
        }
        return problems;
    }

    private List<String> present() {
        try {
            Configuration[] shared = admin.listConfigurations("(" + MARK + "=true)");
            return shared == null
                    ? List.of()
                    : Stream.of(shared).map(Configuration::getPid).toList();
        } catch (IOException | InvalidSyntaxException e) {
            throw new IllegalStateException("Cannot list the configurations of Config Admin", e);
        }
    }

    private void write(String pid, @Nullable Map<String, String> properties)
            throws IOException, AdministrationException {
        String[] factoryAndName = pid.split("~", 2);
        Configuration configuration = factoryAndName.length == 2
                ? admin.getFactoryConfiguration(factoryAndName[0], factoryAndName[1], ANY_LOCATION)
                : admin.getConfiguration(pid, ANY_LOCATION);
        Dictionary<String, Object> before = configuration.getProperties();
        if (before != null && before.get(MARK) == null) {
            throw new AdministrationException("the node's local configuration with this PID takes precedence, so the"
                    + " shared one is not applied");
        }
        if (properties == null) {
            writer.delete(configuration);
            LOG.info("Deleted the shared configuration {}", pid);
            return;
        }
        if (before == null) {
            awaitEarlierEvents();
        }
        Map<String, String> marked = new HashMap<>(properties);
        marked.put(MARK, "true");
        if (writer.update(configuration, marked)) {
            LOG.info("Updated the shared configuration {}", pid);
        }
    }

    /**
     * Waits before the PID of a deleted configuration is reused. Otherwise Declarative Services would ignore the new
     * configuration because of its lower change count, and components would keep the deleted values.
     */
    private void awaitEarlierEvents() throws IOException {
        try {
            writer.awaitDelivery();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
