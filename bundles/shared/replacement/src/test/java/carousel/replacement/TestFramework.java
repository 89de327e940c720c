package carousel.replacement;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.internal.ProviderTrials;
import carousel.replacement.TestBundle.Trait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.scr.info.ScrInfo;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;

/** A real framework with the real runtime of Declarative Services, and the jars of bundles for it. */
final class TestFramework {
    /** The bundles share these packages with the test. */
    private static final String SHARED_PACKAGES = String.join(
            ",",
            "carousel.replacement",
            "org.osgi.service.component;version=1.5",
            "org.osgi.service.component.runtime;version=1.5",
            "org.osgi.service.component.runtime.dto;version=1.5",
            "org.osgi.util.promise;version=1.3");

    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="part" immediate="true">
              <implementation class="%s"/>
            </scr:component>
            """.formatted(TestBundle.Component.class.getName());

    private final Path directory;
    private final Framework framework;

    TestFramework(Path directory) throws BundleException {
        this.directory = directory;
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(
                        Constants.FRAMEWORK_STORAGE,
                        directory.resolve("cache").toString(),
                        Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
                        SHARED_PACKAGES,
                        "ds.log.enabled",
                        "false",
                        "felix.log.level",
                        "0"));
        framework.start();
        context()
                .installBundle(ScrInfo.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toString())
                .start();
        context().registerService(ProviderTrials.class, this::tryProvider, null);
    }

    private Optional<String> tryProvider(long bundleId) {
        return Trait.FAULTY_PROVIDER.isOf(context().getBundle(bundleId))
                ? Optional.of("it damages packets")
                : Optional.empty();
    }

    BundleContext context() {
        return framework.getBundleContext();
    }

    /** Writes the jar of a {@link TestBundle}. */
    Path jar(String name, int version, Map<String, String> headers, Trait... traits) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        main.putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        main.putValue(Constants.BUNDLE_VERSION, Integer.toString(version));
        main.putValue(Constants.BUNDLE_ACTIVATOR, TestBundle.class.getName());
        main.putValue(Constants.DYNAMICIMPORT_PACKAGE, "carousel.replacement");
        main.putValue("Service-Component", "part.xml");
        main.putValue(
                TestBundle.TRAITS_HEADER, Stream.of(traits).map(Trait::name).collect(Collectors.joining(",")));
        headers.forEach(main::putValue);
        Path file = Files.createTempFile(directory, name, ".jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            jar.putNextEntry(new JarEntry("part.xml"));
            jar.write(COMPONENT.getBytes(UTF_8));
        }
        return file;
    }

    void stop() throws BundleException, InterruptedException {
        framework.stop();
        framework.waitForStop(0);
    }
}
