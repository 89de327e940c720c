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

/** Writes and reads configurations in a folder of the test. */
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

    /** Reads on another machine. */
    public CorosyncConfigurationReader reader(HostSystem other) {
        return new CorosyncConfigurationReader(other, authkey());
    }

    /** Reads a text, where the name of the local node stands for {@code @HOST@}. */
    public ClusterConfiguration read(String text) throws IOException, ConfigurationException {
        Files.writeString(file(), text.replace(Verdicts.HOST, "here"));
        return reader().read(file(), null);
    }

    /** Reads a file as it was saved. */
    public ClusterConfiguration read(byte[] content) throws IOException, ConfigurationException {
        Files.write(file(), content);
        return reader().read(file(), null);
    }

    public ConfigurationException refusal(String text) {
        return assertThrows(ConfigurationException.class, () -> read(text));
    }

    public List<String> problems(String text) {
        return sentences(refusal(text));
    }

    /** What was said, with files named as from the folder of the test. */
    public List<String> sentences(ConfigurationException refusal) {
        return refusal.problems().stream()
                .map(ConfigurationProblem::toString)
                .map(problem -> problem.replace(directory + "/", ""))
                .toList();
    }

    /** A file of Corosync's documents or machines, with its log in the folder of the test: that has to be there, and writable. */
    public String inFolder(String text) {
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
