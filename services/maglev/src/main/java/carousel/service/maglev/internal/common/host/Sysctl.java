package carousel.service.maglev.internal.common.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** A numeric kernel setting, by its path below {@code root}. Only tests use another root than {@link #ROOT}. */
public record Sysctl(Path root, String path) {
    public static final Path ROOT = Path.of("/proc/sys/net");
    public static final Sysctl FORWARDING_V6 = new Sysctl("ipv6/conf/all/forwarding");

    private static final int MAX_BYTES = 32;

    public Sysctl(String path) {
        this(ROOT, path);
    }

    /** Returns an IPv4 setting of an interface, or of {@code all}. */
    public static Sysctl v4(String link, String name) {
        return new Sysctl("ipv4/conf/" + link + "/" + name);
    }

    private Path file() {
        return root.resolve(path);
    }

    /** Returns the value, or -1 if the setting does not exist, for example because its interface has just gone. */
    public int read() {
        try (InputStream input = Files.newInputStream(file())) {
            return Integer.parseInt(new String(input.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII).strip());
        } catch (IOException e) {
            return -1;
        }
    }

    /** Sets the value if the setting exists and differs, and then reports its name. */
    public void ensure(int value, Consumer<String> changes) throws IOException {
        int current = read();
        if (current == value || current < 0) {
            return;
        }
        try {
            Files.writeString(file(), Integer.toString(value));
        } catch (IOException e) {
            throw new IOException(
                    "Cannot set net/" + path + " to " + value + ". Make /proc/sys/net writable for the node.", e);
        }
        changes.accept("net/" + path);
    }
}
