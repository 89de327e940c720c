package carousel.config.internal.installation;

import carousel.api.os.FileErrors;
import carousel.config.internal.installation.NodeInstallation.Directories;
import carousel.text.SettingsFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the settings files of an installation with the reader and the parsers that a node uses. */
public final class SettingsFileCheck {
    private static final String EXTENSION = ".cfg";
    private static final String FRAMEWORK = "framework.properties";
    private static final Pattern SYSTEM_PROPERTY = Pattern.compile("-D([^=\\s]+)=(\\S*)");

    /** Matches settings files with a wrong or missing extension. Backups such as NAME.cfg.bak do not match. */
    private static final Pattern MISNAMED =
            Pattern.compile("(carousel\\.[a-z]+)(\\.(conf|properties|ini|txt|CFG|cfg\\.txt))?");

    private final NodeInstallation installation;
    private final Directories directories;
    private final Validators validators;

    /** The properties that a {@code ${...}} reference in a value can use. */
    private final Map<String, String> properties = new HashMap<>();

    private final List<String> messages = new ArrayList<>();

    private final Consumer<String> rejections;

    private SettingsFileCheck(NodeInstallation installation, Validators validators, Consumer<String> rejections) {
        this.rejections = rejections;
        this.installation = installation;
        this.directories = installation.directories();
        this.validators = validators;
    }

    /**
     * Returns a message for each mistake in a file that the node would still read.
     *
     * @param configuration the corosync.conf that is checked
     * @param nodeName the option {@code --node}, or null
     * @param rejections receives a message for each file that the node would reject as a whole
     */
    public static List<String> run(
            NodeInstallation installation,
            Validators validators,
            Path configuration,
            @Nullable String nodeName,
            Consumer<String> rejections) {
        SettingsFileCheck check = new SettingsFileCheck(installation, validators, rejections);
        check.defineProperties(configuration, nodeName);
        check.read(check.directories.etc().resolve("start-levels.properties"));
        installation.settingsFiles().forEach(check::check);
        return check.messages;
    }

    /** Collects the properties that settings can refer to, from the same places as the start script and launcher. */
    private void defineProperties(Path configuration, @Nullable String nodeName) {
        defineSystemProperties(jvmOptions() + "\n" + Objects.requireNonNullElse(System.getenv("CAROUSEL_OPTS"), ""));
        properties.put("carousel.home", directories.home().toString());
        properties.put("carousel.etc", directories.etc().toString());
        properties.put("carousel.deploy", directories.deploy().toString());
        properties.put("carousel.state", directories.state().toString());
        properties.put("carousel.conf", configuration.toString());
        if (nodeName != null) {
            properties.put("carousel.node", nodeName);
        }
        // As in the launcher, the default and the user's framework.properties cannot refer to each other's keys.
        Map<String, String> frameworkProperties = new HashMap<>();
        for (Path directory : List.of(directories.home().resolve("defaults"), directories.etc())) {
            SettingsFile framework = read(directory.resolve(FRAMEWORK));
            if (framework != null) {
                framework.values().forEach((key, value) -> frameworkProperties.put(key, value.toString()));
            }
        }
        properties.putAll(frameworkProperties);
    }

    private String jvmOptions() {
        Path own = directories.etc().resolve("jvm.options");
        Path file = Files.exists(own) ? own : directories.home().resolve("defaults/jvm.options");
        try {
            return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            messages.add(file + " cannot be read: " + FileErrors.reason(e));
            return "";
        }
    }

    private void defineSystemProperties(String options) {
        options.lines()
                .filter(line -> !line.strip().startsWith("#"))
                .flatMap(line -> SYSTEM_PROPERTY.matcher(line).results())
                .forEach(option -> properties.put(option.group(1), option.group(2)));
    }

    /** Reads a settings file and records its mistakes. Returns null if the file does not exist or cannot be read. */
    private @Nullable SettingsFile read(Path file) {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return null;
        }
        try {
            SettingsFile settings =
                    SettingsFile.read(file, name -> properties.getOrDefault(name, System.getProperty(name)));
            messages.addAll(settings.errors());
            messages.addAll(settings.warnings());
            return settings;
        } catch (IOException e) {
            // The launcher reads the files *.properties. The package's scripts search for the words on the start.
            String effect = file.toString().endsWith(EXTENSION) ? "" : "a node would fail to start: ";
            rejections.accept(effect + file + " cannot be read: " + FileErrors.reason(e));
            return null;
        }
    }

    private void check(Path file) {
        String name = file.getFileName().toString();
        Matcher misnamed = MISNAMED.matcher(name);
        if (name.endsWith(EXTENSION)) {
            // A file FACTORY-NAME.cfg configures an instance of the OSGi factory PID FACTORY.
            checkSettings(
                    file, name.substring(0, name.length() - EXTENSION.length()).split("-", 2)[0]);
        } else if (misnamed.matches() && isRead(misnamed.group(1))) {
            messages.add(file + " has no effect: the node reads " + misnamed.group(1) + EXTENSION);
        }
    }

    private void checkSettings(Path file, String pid) {
        if (!isRead(pid)) {
            messages.add(file + " has no effect: no bundle of this node declares the configuration " + pid
                    + "; correct the name of the file, or deploy its bundle");
        }
        SettingsFile settings = read(file);
        if (settings != null) {
            validators
                    .ofSettings(pid, settings.values(), directories.etc())
                    .forEach(message -> messages.add(file + ": " + message));
        }
    }

    private boolean isRead(String pid) {
        return installation.bundles().anyMatch(bundle -> bundle.pids().contains(pid) || isNamedAfter(pid, bundle));
    }

    /**
     * Guesses from a third-party bundle's symbolic name whether it reads the configuration with this PID. A guess is
     * needed because a {@code ManagedService} does not declare its PID in the jar. Returns false for Carousel's own
     * PIDs.
     */
    private static boolean isNamedAfter(String pid, BundleJar bundle) {
        String name = bundle.symbolicName();
        return !pid.matches("carousel(\\..*)?") && ((pid + ".").startsWith(name + ".") || name.startsWith(pid + "."));
    }
}
