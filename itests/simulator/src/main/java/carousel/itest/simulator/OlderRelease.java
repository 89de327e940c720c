package carousel.itest.simulator;

import carousel.api.internal.knet.KnetFactory;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.transport.TransportProvider;
import carousel.itest.doubles.PreviousRelease;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Loads the previous release's Totem and knet bundles from the simulator's resources. They use this build's API, through
 * {@link RenamedApi}.
 */
public final class OlderRelease extends ClassLoader {
    private static final List<String> BUNDLES = List.of("carousel.totem", "carousel.knet");
    static final OlderRelease LOADER = new OlderRelease();

    /** The files of the jars, by path. */
    private final Map<String, byte[]> files = new HashMap<>();

    private OlderRelease() {
        super(OlderRelease.class.getClassLoader());
        BUNDLES.forEach(bundle -> read(bundle + "-" + PreviousRelease.VERSION + ".jar"));
    }

    public static TotemFactory totem() {
        return (TotemFactory) create("carousel.totem.internal.TotemComponent");
    }

    static KnetFactory knet(TransportProvider transport) {
        Object component = create("carousel.knet.internal.KnetComponent");
        try {
            component
                    .getClass()
                    .getMethod("bindTransport", TransportProvider.class, Map.class)
                    .invoke(component, transport, Map.of());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "The knet of the previous release did not accept the simulated transport", e);
        }
        return (KnetFactory) component;
    }

    private static Object create(String className) {
        try {
            return LOADER.loadClass(className).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(className + " of the previous release cannot be created", e);
        }
    }

    private void read(String jar) {
        InputStream resource = OlderRelease.class.getResourceAsStream(jar);
        if (resource == null) {
            throw new IllegalStateException("The resource " + jar + " is missing. Build the simulator with Maven.");
        }
        try (ZipInputStream zip = new ZipInputStream(resource)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), zip.readAllBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("The resource " + jar + " cannot be read", e);
        }
    }

    List<String> classNames() {
        return files.keySet().stream()
                .filter(path -> path.endsWith(".class"))
                .map(path -> path.replaceFirst("\\.class$", "").replace('/', '.'))
                .toList();
    }

    byte[] code(String className) {
        return RenamedApi.apply(Objects.requireNonNull(files.get(path(className))));
    }

    private static String path(String className) {
        return className.replace('.', '/') + ".class";
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!files.containsKey(path(name))) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            byte[] code = code(name);
            return defineClass(name, code, 0, code.length);
        }
    }
}
