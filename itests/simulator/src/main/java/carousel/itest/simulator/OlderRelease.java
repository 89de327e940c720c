package carousel.itest.simulator;

import carousel.api.knet.KnetFactory;
import carousel.api.totem.TotemFactory;
import carousel.api.transport.TransportProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Loads the Totem and knet bundles of release 0.4.0 from the simulator's resources. They use this build's API. */
final class OlderRelease extends ClassLoader {
    private static final List<String> JARS = List.of("carousel.totem-0.4.0.jar", "carousel.knet-0.4.0.jar");
    private static final OlderRelease LOADER = new OlderRelease();

    /** The files of the jars, by path. */
    private final Map<String, byte[]> files = new HashMap<>();

    private OlderRelease() {
        super(OlderRelease.class.getClassLoader());
        JARS.forEach(this::read);
    }

    static TotemFactory totem() {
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
            throw new IllegalStateException("The knet of release 0.4.0 did not accept the simulated transport", e);
        }
        return (KnetFactory) component;
    }

    private static Object create(String className) {
        try {
            return LOADER.loadClass(className).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(className + " of release 0.4.0 cannot be created", e);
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

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        byte[] code = files.get(name.replace('.', '/') + ".class");
        if (code == null) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? defineClass(name, code, 0, code.length) : loaded;
        }
    }
}
