package carousel.config.internal;

import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.config.internal.host.FakeHost;
import carousel.config.internal.host.HostSystem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** Writes and reads configurations in a test's temporary directory. */
public final class ReaderFixture {
    private final Path directory;
    public final FakeHost host = new FakeHost("here");

    public ReaderFixture(Path directory) {
        this.directory = directory;
    }

    public Path file() {
        return directory.resolve("corosync.conf");
    }

    public Path authkey() {
        return directory.resolve("authkey");
    }

    public CorosyncConfigurationReader reader() {
        return reader(host);
    }

    /** Returns a reader for another machine. */
    public CorosyncConfigurationReader reader(HostSystem other) {
        return new CorosyncConfigurationReader(other, authkey());
    }

    /** Reads a configuration, after replacing {@code @HOST@} with the name of the local node. */
    public ClusterConfiguration read(String text) throws IOException, ConfigurationException {
        Files.writeString(file(), text.replace(Verdicts.HOST, "here"));
        return reader().read(file(), null);
    }

    /** Reads a file as it was saved. */
    public ClusterConfiguration read(byte[] content) throws IOException, ConfigurationException {
        Files.write(file(), content);
        return reader().read(file(), null);
    }

    public ConfigurationException rejection(String text) {
        return assertThrows(ConfigurationException.class, () -> read(text));
    }

    public List<String> problems(String text) {
        return messages(rejection(text));
    }

    /** Returns the error messages, with file names relative to the test's directory. */
    public List<String> messages(ConfigurationException rejection) {
        return rejection.problems().stream()
                .map(ConfigurationProblem::toString)
                .map(problem -> problem.replace(directory + "/", ""))
                .toList();
    }

    /** Moves the log file of a real-world configuration into the test's directory, which exists and is writable. */
    public String inDirectory(String text) {
        return text.replace("/var/log/corosync", directory.toString())
                .replace("/var/log/cluster", directory.toString());
    }

    public static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ReaderFixture.class.getResourceAsStream("/" + name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    public static byte[] key(int length) {
        byte[] key = new byte[length];
        for (int i = 0; i < length; i++) {
            key[i] = (byte) (i * 7 + 1);
        }
        return key;
    }
}
