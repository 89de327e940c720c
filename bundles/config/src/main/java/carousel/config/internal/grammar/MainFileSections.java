package carousel.config.internal.grammar;

import carousel.config.internal.host.HostSystem;
import carousel.text.ConfigLine;
import java.util.HashSet;
import java.util.Set;

/** Selects the handler for each section of the main file by its dotted path. */
public final class MainFileSections {
    private final ConfigurationKeys keys;
    private final HostSystem host;

    /** The number of nodes seen in the current nodelist. A second nodelist overwrites the first, key by key. */
    private int nodeCount;

    private int applicationCount;

    private final Set<String> satellites = new HashSet<>();

    public MainFileSections(ConfigurationKeys keys, HostSystem host) {
        this.keys = keys;
        this.host = host;
    }

    /** Returns the handler for the top level of the file. */
    public SectionHandler top() {
        return new KeySection("");
    }

    private SectionHandler open(String path) throws InvalidLineException {
        // Unlike "node" and "application", these subsections are not numbered, so the second would replace the first.
        if (KnownKeys.isSatellite(path) && !satellites.add(path)) {
            throw new InvalidLineException(
                    "The section " + path + " occurs twice. Give each subsection of satellites its own name");
        }
        return switch (path) {
            case "totem.interface" -> new InterfaceSection(keys);
            case "nodelist" -> {
                nodeCount = 0;
                yield new KeySection(path);
            }
            case "nodelist.node" -> new NumberedSection(keys, path, nodeCount++);
            case "sam.application" -> new NumberedSection(keys, path, applicationCount++);
            case "uidgid" -> new UidGidSection(keys, host, true);
            case "logging.logger_subsys", "logging.logging_daemon" -> new LoggingSection(keys, path);
            default -> new KeySection(path);
        };
    }

    /** A section whose keys are stored under their own paths. */
    private final class KeySection implements SectionHandler {
        private final String path;

        KeySection(String path) {
            this.path = path;
        }

        @Override
        public void item(String key, String value) throws InvalidLineException {
            KeyRules.store(keys, path, key, ConfigLine.join(path, key), value);
        }

        @Override
        public SectionHandler child(String childPath) throws InvalidLineException {
            return open(childPath);
        }
    }
}
