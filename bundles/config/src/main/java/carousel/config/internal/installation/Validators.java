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
import java.util.function.Function;

/**
 * Runs the validators in the bundles of a distribution. Deployed bundles are left out, because only a node verifies their signatures before it
 * runs their code.
 */
public final class Validators implements AutoCloseable {
    private final URLClassLoader loader;

    public Validators(Installation installation) {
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

    /** Returns the mistakes in the sections that bundles read themselves. */
    public List<String> ofSections(ClusterConfiguration configuration) {
        return run(SectionValidator.class, validator -> validator.validate(configuration));
    }

    /** Returns the mistakes in the settings of one PID. */
    List<String> ofSettings(String pid, Map<String, ?> properties, Path etc) {
        return run(
                SettingsValidator.class,
                validator -> validator.pid().equals(pid) ? validator.validate(properties, etc) : List.of());
    }

    /** A validator that fails does not keep the others from running. */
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
