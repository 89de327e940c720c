package carousel.config.internal.installation;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.api.config.SettingsValidator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the configuration validators of the distribution's bundles. User-deployed bundles are skipped, because their
 * signatures have not been verified.
 */
public final class Validators implements AutoCloseable {
    private final URLClassLoader loader;

    public Validators(NodeInstallation installation) {
        URL[] jars = installation.distributed().stream()
                .map(bundle -> url(bundle.file()))
                .toArray(URL[]::new);
        loader = new URLClassLoader(jars, Validators.class.getClassLoader());
    }

    private static URL url(Path jar) {
        try {
            return jar.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Checks the corosync.conf sections that individual bundles parse, such as {@code sam}, and returns the warnings.
     *
     * @param errors receives the mistakes that fail every form of the check
     * @param mistakes receives the other mistakes, and the failure of a validator
     */
    public List<String> ofSections(
            ClusterConfiguration configuration, Consumer<String> errors, Consumer<String> mistakes) {
        List<String> warnings = new ArrayList<>();
        List<String> found = run(SectionValidator.class, validator -> {
            validator.errors(configuration).forEach(errors);
            warnings.addAll(validator.warningsOfHost(configuration));
            validator
                    .rejectedByHost(configuration)
                    .forEach((subject, reason) -> warnings.add("this host rejects " + subject + ": " + reason));
            return validator.validate(configuration);
        });
        found.forEach(mistakes);
        return warnings;
    }

    /** Returns the errors in the settings with this OSGi configuration PID. */
    List<String> ofSettings(String pid, Map<String, ?> properties, Path etc) {
        return run(
                SettingsValidator.class,
                validator -> validator.pid().equals(pid) ? validator.validate(properties, etc) : List.of());
    }

    /** Runs all validators of a type and collects their messages, even if one of them throws. */
    private <T> List<String> run(Class<T> type, Function<T, List<String>> validation) {
        List<String> messages = new ArrayList<>();
        try {
            for (ServiceLoader.Provider<T> provider :
                    ServiceLoader.load(type, loader).stream().toList()) {
                try {
                    messages.addAll(validation.apply(provider.get()));
                } catch (RuntimeException | LinkageError | ServiceConfigurationError e) {
                    messages.add("the check is incomplete, because "
                            + provider.type().getName() + " failed: " + e);
                }
            }
        } catch (LinkageError | ServiceConfigurationError e) {
            messages.add("the check is incomplete, because a bundle's validator cannot be loaded: " + e);
        }
        return messages;
    }

    @Override
    public void close() {
        try {
            loader.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
