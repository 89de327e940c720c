package carousel.deployment.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.diagnosis.Problem;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.Version;

class UndeployedJarsTest {
    private long nowNanos;
    private final UndeployedJars jars = new UndeployedJars(() -> nowNanos);
    private File jar;

    @BeforeEach
    void createJar(@TempDir Path directory) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", "a ;singleton:=true");
        manifest.getMainAttributes().putValue("Bundle-Version", "1.2");
        jar = directory.resolve("a.jar").toFile();
        new JarOutputStream(Files.newOutputStream(jar.toPath()), manifest).close();
    }

    private static Bundle bundle(String version, String location) {
        return (Bundle) Proxy.newProxyInstance(
                Bundle.class.getClassLoader(),
                new Class<?>[] {Bundle.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getSymbolicName" -> "a";
                    case "getVersion" -> Version.parseVersion(version);
                    default -> location;
                });
    }

    private List<String> messages(Bundle... bundles) {
        return jars.problems(() -> bundles).stream().map(Problem::message).toList();
    }

    @Test
    void rejectionLastsUntilTheFileChanges() {
        jars.checked(jar, "it is not signed");
        assertEquals(List.of(jar + " is not deployed: it is not signed."), messages());
        assertTrue(jar.setLastModified(1000));
        assertEquals(List.of(), messages());
    }

    @Test
    void acceptedJarIsAProblemOnlyIfNoBundleComesOfIt() {
        jars.checked(jar, null);
        assertEquals(List.of(), messages());
        nowNanos += TimeUnit.SECONDS.toNanos(15);
        assertEquals(List.of(), messages(bundle("1.2.0", "file:/a.jar")));
        assertTrue(messages(bundle("1.1.0", "file:/a.jar")).get(0).contains("has rejected its manifest"));
        assertTrue(messages(bundle("1.2.0", "reference:file:/a.jar")).get(0).contains("needs another version"));
    }
}
