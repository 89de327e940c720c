package carousel.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.util.Version;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NettyVersionTest {
    @TempDir
    Path classPath;

    @Test
    void recommendsTheVersionOfTheBuild() {
        assertEquals(
                Objects.requireNonNull(Version.identify().get("netty-transport"))
                        .artifactVersion(),
                NettyVersion.RECOMMENDED);
    }

    @Test
    void namesOnlyOutdatedArtifactsThatTheNodeUses() throws IOException {
        write("io/netty/channel/IoHandler.class", "");
        write("META-INF/io.netty.versions.properties", """
                netty-transport.version=4.2.7.Final
                netty-buffer.version=4.1.100.Final
                netty-codec-http.version=4.1.100.Final
                """);
        assertEquals("Carousel needs Netty 4.2, but the application has netty-buffer 4.1.100.Final.", problem());
    }

    @Test
    void detectsOldNettyWithoutVersionFiles() throws IOException {
        assertEquals("Carousel needs Netty 4.2, but the application has an older version or none.", problem());
    }

    private void write(String name, String content) throws IOException {
        Path file = classPath.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private String problem() throws IOException {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classPath.toUri().toURL()}, null)) {
            return assertThrows(IncompatibleNettyException.class, () -> NettyVersion.check(loader))
                    .problem();
        }
    }
}
