package carousel.api.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Validates a bundle's settings file {@code etc/PID.cfg} for {@code carousel check}, with the parser that the bundle
 * uses in a running node.
 *
 * <p>Implementations are found and called like those of {@link SectionValidator}.
 */
@ConsumerType
public interface SettingsValidator {
    /** Returns the configuration PID, which is the name of the file without {@code .cfg}. */
    String pid();

    /**
     * Returns one message for each mistake that a node would log. A message does not name the file and never contains a
     * secret.
     *
     * @param properties the keys and values of the file, as the component receives them
     * @param etc the directory against which relative file names are resolved
     */
    List<String> validate(Map<String, ?> properties, Path etc);
}
