package carousel.itests;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.osgi.framework.BundleContext;

/** A bundle with one component. While that is active, the file {@code orders} in the node's state folder has its version and its setting {@code limit}. */
public final class OrdersBundle {
    private static final String COMPONENT = """
            <component xmlns="http://www.osgi.org/xmlns/scr/v1.3.0" name="orders" immediate="true">
              <implementation class="carousel.itests.OrdersBundle"/>
            </component>""";

    /** More than a message of a group holds. */
    private static final int BALLAST_BYTES = 1_200_000;

    /** @param headers further ones: {@code Fails-On} and {@code Kills} name a node */
    static Path write(Path jar, String version, Map<String, String> headers) throws IOException {
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Bundle-ManifestVersion",
                        "2",
                        "Bundle-SymbolicName",
                        "orders",
                        "Bundle-Version",
                        version,
                        "Import-Package",
                        "org.osgi.framework",
                        "Service-Component",
                        "orders.xml")
                .forEach(manifest.getMainAttributes()::putValue);
        headers.forEach(manifest.getMainAttributes()::putValue);
        byte[] ballast = new byte[headers.isEmpty() ? BALLAST_BYTES : 0];
        new Random(1).nextBytes(ballast);
        try (JarOutputStream content = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream code = OrdersBundle.class.getResourceAsStream("OrdersBundle.class")) {
            content.putNextEntry(new JarEntry("carousel/itests/OrdersBundle.class"));
            code.transferTo(content);
            content.putNextEntry(new JarEntry("orders.xml"));
            content.write(COMPONENT.getBytes(StandardCharsets.UTF_8));
            content.putNextEntry(new JarEntry("ballast"));
            content.write(ballast);
        }
        return jar;
    }

    /** Called by DS. */
    public void activate(BundleContext context, Map<String, Object> settings) throws IOException {
        String node = context.getProperty("carousel.node");
        if (node.equals(context.getBundle().getHeaders().get("Fails-On"))) {
            throw new IOException("no database");
        }
        if (node.equals(context.getBundle().getHeaders().get("Kills"))) {
            Runtime.getRuntime().halt(9);
        }
        Files.writeString(
                file(context), context.getBundle().getVersion().getMajor() + " " + settings.getOrDefault("limit", "-"));
    }

    /** Called by DS. */
    public void deactivate(BundleContext context) throws IOException {
        Files.delete(file(context));
    }

    private static Path file(BundleContext context) {
        return Path.of(context.getProperty("carousel.state"), "orders");
    }
}
