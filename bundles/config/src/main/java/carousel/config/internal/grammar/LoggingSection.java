package carousel.config.internal.grammar;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Parses {@code logging.logger_subsys} and {@code logging.logging_daemon}. Their keys are stored under the subsystem or
 * daemon name given inside the section.
 */
final class LoggingSection implements SectionHandler {
    private final ConfigurationKeys keys;
    private final String path;
    private final Map<String, String> items = new LinkedHashMap<>();

    LoggingSection(ConfigurationKeys keys, String path) {
        this.keys = keys;
        this.path = path;
    }

    @Override
    public void item(String key, String value) {
        items.put(key, value);
    }

    @Override
    public SectionHandler child(String childPath) {
        return new InnerSection(childPath);
    }

    @Override
    public void end() throws InvalidLineException {
        String stored = storedPath();
        for (Map.Entry<String, String> item : items.entrySet()) {
            keys.putText(stored + "." + item.getKey(), item.getValue());
        }
    }

    private String storedPath() throws InvalidLineException {
        String subsystem = items.get("subsys");
        if (path.equals("logging.logging_daemon")) {
            String daemon = items.get("name");
            if (daemon == null) {
                throw new InvalidLineException("No name key in logging_daemon directive");
            }
            if (!daemon.equals("corosync")) {
                return path + "." + daemon + (subsystem == null ? "" : "." + subsystem);
            }
            // The name "corosync" means the cluster engine itself. Its settings are stored directly under "logging",
            // without the name key.
            items.remove("name");
        } else if (subsystem == null) {
            throw new InvalidLineException("No subsys key in logger_subsys directive");
        }
        return subsystem == null ? "logging" : "logging.logger_subsys." + subsystem;
    }

    /** An unknown subsection. Its keys are prefixed with its name. */
    private final class InnerSection implements SectionHandler {
        private final String innerPath;

        InnerSection(String innerPath) {
            this.innerPath = innerPath;
        }

        @Override
        public void item(String key, String value) {
            items.put(innerPath.substring(path.length() + 1) + "." + key, value);
        }

        @Override
        public SectionHandler child(String childPath) {
            return new InnerSection(childPath);
        }
    }
}
