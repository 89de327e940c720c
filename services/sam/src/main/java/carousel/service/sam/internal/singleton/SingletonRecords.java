package carousel.service.sam.internal.singleton;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.sam.Application;
import carousel.common.file.AtomicFiles;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.text.Printable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What this node remembers about its singletons across restarts: that it has run one, that it gave one up, that it was
 * reset for one, and that it was the last owner of a frozen one. The loss of these records cannot cause a second
 * instance, so an error of the file is only logged. Use only on the supervisor's event loop.
 */
public final class SingletonRecords {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final String GAVE_UP = "gave_up.";
    private static final String OWNED = "owned.";
    private static final String PROVEN = "proven.";
    private static final String RESET = "reset.";

    private final Path file;
    private final Properties records = new Properties();

    /** Reads the file in the supervisor's directory. Its name starts with a dot, unlike that of an application. */
    public SingletonRecords(Path directory) {
        file = directory.resolve(".singletons");
        try {
            records.load(new ByteArrayInputStream(Files.readAllBytes(file)));
        } catch (NoSuchFileException e) {
            LOG.debug("There are no records about singletons in {}", file);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("Cannot read {}, so this node does not know which singletons it gave up: {}", file, e.toString());
        }
    }

    void gaveUp(String name, String lastFailure) {
        set(GAVE_UP + name, lastFailure);
        clearProven(name);
    }

    void clearProven(String name) {
        set(PROVEN + name, null);
    }

    /** Records that an instance with these settings has run here, and has passed its health check if it has one. */
    void setProven(Application settings) {
        set(PROVEN + settings.name(), digest(settings));
    }

    boolean isProven(Application settings) {
        return digest(settings).equals(records.getProperty(PROVEN + settings.name()));
    }

    /** The settings may contain passwords, so the file has only a digest of them. */
    private static String digest(Application settings) {
        return UUID.nameUUIDFromBytes(ApplicationKeys.of(settings).toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    void clearGaveUp(String name) {
        set(GAVE_UP + name, null);
    }

    /** Returns the warning that this node gave a singleton up, if it did. */
    Optional<Problem> problem(String name) {
        return Optional.ofNullable(records.getProperty(GAVE_UP + name))
                .map(failure -> new Problem(
                        Severity.WARNING,
                        "singleton_given_up",
                        name,
                        "Singleton " + name
                                + " was given up there, and has not been healthy there since. Last failure: "
                                + Printable.masked(failure).replaceFirst("\\.$", "") + ".",
                        "Fix the cause. Then move the singleton there to test it, or run \"carousel sam start " + name
                                + "\" there to clear this warning."));
    }

    /** Returns the token of the instance that made this node the last owner of a frozen singleton, or 0. */
    long ownedToken(String name) {
        try {
            return Long.parseLong(records.getProperty(OWNED + name, "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    void setOwnedToken(String name, long token) {
        set(OWNED + name, token == 0 ? null : Long.toString(token));
    }

    /** Records that this host is reset for a singleton. Returns false if that was recorded before, or cannot be. */
    public boolean addReset(String name) {
        return set(RESET + name, "yes");
    }

    void clearReset(String name) {
        set(RESET + name, null);
    }

    /** Forgets the singletons that no longer exist. */
    void retain(Predicate<String> exists) {
        records.stringPropertyNames().stream()
                .filter(key -> !exists.test(key.substring(key.indexOf('.') + 1)))
                .forEach(key -> set(key, null));
    }

    /** Returns whether the file has changed. */
    private boolean set(String key, @Nullable String value) {
        boolean isChanged = value == null ? records.remove(key) != null : !value.equals(records.put(key, value));
        if (!isChanged) {
            return false;
        }
        try {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            records.store(content, null);
            AtomicFiles.writeDurable(file, content.toByteArray());
            return true;
        } catch (IOException e) {
            LOG.warn("Cannot write {}, so a restart of this node loses a change of it: {}", file, e.toString());
            return false;
        }
    }
}
