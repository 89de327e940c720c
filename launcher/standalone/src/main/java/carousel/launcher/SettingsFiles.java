package carousel.launcher;

import carousel.text.SettingsFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Combines the distribution's settings in {@code defaults} with the user's in {@code etc}. Earlier versions installed
 * their defaults into {@code etc}, so a file or value there that equals its copy in {@code defaults/earlier} is
 * ignored.
 */
final class SettingsFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private final Path defaults;
    private final Path userDirectory;

    /**
     * @param home the distribution's directory
     * @param userDirectory the directory with the user's settings, which need not exist
     */
    SettingsFiles(Path home, Path userDirectory) {
        defaults = home.resolve("defaults");
        this.userDirectory = userDirectory;
    }

    /** Returns the user's file if there is one, and otherwise the default file. */
    Path file(String name) throws NodeFailure {
        Path userFile = userDirectory.resolve(name);
        Path earlier = earlier(name);
        try {
            boolean isCustomised =
                    Files.exists(userFile) && !(Files.exists(earlier) && Files.mismatch(userFile, earlier) == -1);
            return isCustomised ? userFile : defaults.resolve(name);
        } catch (IOException e) {
            throw unreadable(userFile, e);
        }
    }

    /** Returns the default properties, overridden key by key with the user's. */
    Properties properties(String name) throws NodeFailure {
        Properties all = load(defaults.resolve(name));
        Path userFile = userDirectory.resolve(name);
        if (Files.exists(userFile)) {
            Properties user = load(userFile);
            if (Files.exists(earlier(name))) {
                Properties installed = load(earlier(name));
                if (!user.equals(installed)) {
                    installed.remove("felix.fileinstall.poll"); // Users choose its old default, too.
                }
                user.entrySet().removeAll(installed.entrySet());
            }
            all.putAll(user);
        }
        return all;
    }

    private Path earlier(String name) {
        return defaults.resolve("earlier").resolve(name);
    }

    private static Properties load(Path file) throws NodeFailure {
        try {
            SettingsFile settings = SettingsFile.read(file, SettingsFiles::property);
            settings.errors().forEach(error -> LOGGER.error("{}", error));
            settings.warnings().forEach(warning -> LOGGER.warn("{}", warning));
            Properties properties = new Properties();
            settings.values().forEach((key, value) -> properties.setProperty(key, value.toString()));
            return properties;
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /**
     * Resolves a {@code ${name}} reference to a system property. References such as {@code ${carousel.home}} stay
     * unexpanded, so that the user's values can be compared with the defaults of earlier releases.
     */
    private static @Nullable String property(String name) {
        return name.matches("carousel\\.(home|etc|deploy|state|conf|node)")
                ? "${" + name + "}"
                : System.getProperty(name);
    }

    private static NodeFailure unreadable(Path file, IOException reason) {
        String text = reason instanceof FileSystemException named && named.getReason() != null
                ? named.getReason()
                : NodeFailure.reason(reason);
        return new NodeFailure(NodeFailure.OTHER, "the settings in " + file + " cannot be read: " + text);
    }
}
