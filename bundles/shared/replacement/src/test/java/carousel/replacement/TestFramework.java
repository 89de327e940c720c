package carousel.replacement;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.internal.ProviderTrials;
import carousel.replacement.TestBundle.Trait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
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
import org.osgi.framework.FrameworkUtil;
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

    /** The clock for the timeouts. Only a bundle that hangs advances it. */
    static final AtomicLong CLOCK_NANOS = new AtomicLong();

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
                .installBundle("reference:"
                        + ScrInfo.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString())
                .start();
        context().registerService(ProviderTrials.class, this::tryProvider, null);
        context()
                .registerService(
                        LongSupplier.class,
                        CLOCK_NANOS::get,
                        FrameworkUtil.asDictionary(Map.of("carousel.time", "own")));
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
        List<Trait> has = List.of(traits);
        if (!has.contains(Trait.NO_ACTIVATOR)) {
            main.putValue(Constants.BUNDLE_ACTIVATOR, TestBundle.class.getName());
        }
        main.putValue(Constants.DYNAMICIMPORT_PACKAGE, "carousel.replacement");
        Map<String, String> descriptors = new TreeMap<>();
        if (!has.contains(Trait.NO_COMPONENT)) {
            descriptors.put("part.xml", descriptor("part", TestBundle.Component.class, has));
        }
        if (has.contains(Trait.SECOND_COMPONENT)) {
            descriptors.put("second.xml", descriptor("second", TestBundle.Second.class, List.of()));
        }
        if (!descriptors.isEmpty()) {
            main.putValue("Service-Component", String.join(",", descriptors.keySet()));
        }
        if (has.contains(Trait.LACKS_DESCRIPTOR)) {
            descriptors.remove("part.xml");
        }
        main.putValue(
                TestBundle.TRAITS_HEADER, Stream.of(traits).map(Trait::name).collect(Collectors.joining(",")));
        headers.forEach(main::putValue);
        Path file = Files.createTempFile(directory, name, ".jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            for (Map.Entry<String, String> descriptor : descriptors.entrySet()) {
                jar.putNextEntry(new JarEntry(descriptor.getKey()));
                jar.write(descriptor.getValue().getBytes(UTF_8));
            }
        }
        return file;
    }

    private static String descriptor(String name, Class<?> implementation, List<Trait> traits) {
        return """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="%s" %s
                    configuration-policy="%s">
                  <implementation class="%s"/>%s
                </scr:component>
                """.formatted(
                name,
                traits.contains(Trait.FACTORY) ? "factory='parts'" : "immediate='true'",
                traits.contains(Trait.NEEDS_CONFIGURATION) ? "require" : "optional",
                implementation.getName(),
                traits.contains(Trait.NEEDS_SERVICE) ? "<reference name='db' interface='javax.sql.DataSource'/>" : "");
    }

    void stop() throws BundleException, InterruptedException {
        framework.stop();
        framework.waitForStop(0);
    }
}
