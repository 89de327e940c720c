package carousel.itests.platform;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.ShellConnection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Writes the versions of a third-party bundle with an {@link EchoService}.
 *
 * @param name the name of the service, and the scope of its command
 * @param hasHelper whether the bundle has a second component, which always works
 */
public record EchoBundle(String name, int serviceId, boolean hasHelper) {
    private static final int CPG_ID = 2;

    /** Returns the bundle's symbolic name, which is also the name of the service's settings. */
    public String symbolicName() {
        return "example." + name;
    }

    /** Writes a version to a directory. All versions have the same file name. */
    public Path write(ServiceFault fault, String version, Path directory) throws IOException {
        Path file = directory.resolve(symbolicName() + ".jar");
        String code = EchoService.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest(fault, version));
                InputStream content = EchoService.class.getResourceAsStream("/" + code)) {
            if (fault != ServiceFault.LACKS_COMPONENT_CLASS) {
                jar.putNextEntry(new JarEntry(code));
                content.transferTo(jar);
            }
            if (fault != ServiceFault.LACKS_DESCRIPTOR) {
                jar.putNextEntry(new JarEntry("OSGI-INF/service.xml"));
                jar.write(descriptor(fault, version).getBytes(StandardCharsets.UTF_8));
            }
            jar.putNextEntry(new JarEntry("OSGI-INF/helper.xml"));
            jar.write("""
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="%s.helper" immediate="true">
              <implementation class="java.lang.Object"/>
            </scr:component>
            """.formatted(symbolicName()).getBytes(StandardCharsets.UTF_8));
        }
        return file;
    }

    private Manifest manifest(ServiceFault fault, String version) {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", symbolicName());
        headers.putValue("Bundle-Version", version);
        headers.putValue(
                "Import-Package", "carousel.api.config,carousel.api.loop,carousel.api.service,carousel.api.totem");
        if (fault != ServiceFault.LACKS_COMPONENT_HEADER) {
            headers.putValue("Service-Component", (hasHelper ? "OSGI-INF/helper.xml," : "") + "OSGI-INF/service.xml");
        }
        return manifest;
    }

    private String descriptor(ServiceFault fault, String version) {
        int id = switch (fault) {
            case ID_OUT_OF_RANGE -> 64;
            case ID_OF_ANOTHER_SERVICE -> CPG_ID;
            default -> serviceId;
        };
        return """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="%s" immediate="true"
                    configuration-policy="%s">
              <property name="osgi.command.scope" value="%s"/>
              <property name="osgi.command.function" value="ping"/>
              <property name="id" value="%d"/>
              <property name="version" value="%s"/>
              <property name="fault" value="%s"/>
              <service><provide interface="carousel.api.service.ClusterService"/></service>
              %s
              <implementation class="%s"/>
            </scr:component>
            """.formatted(
                        symbolicName(),
                        fault == ServiceFault.REQUIRES_SETTINGS ? "require" : "optional",
                        name,
                        id,
                        version,
                        fault,
                        fault == ServiceFault.UNSATISFIED_REFERENCE
                                ? "<reference name=\"journal\" interface=\"java.io.Flushable\"/>"
                                : "",
                        EchoService.class.getName());
    }

    /** Waits until this version of the service sends and receives a message on the node with this state directory. */
    public void awaitWorking(Path state, String version) throws InterruptedException {
        Await.untilAsserted("the service " + name + " " + version + " works", () -> {
            try (ShellConnection shell = new ShellConnection(state)) {
                ShellConnection.Result result = shell.execute(name + ":ping");
                if (!result.output().strip().equals(version)) {
                    throw new AssertionError(result);
                }
            }
        });
    }
}
