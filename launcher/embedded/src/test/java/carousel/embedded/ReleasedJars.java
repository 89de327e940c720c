package carousel.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Prefers the classes of a release's jars carousel.embedded and carousel.blocks, and links its own copy of {@link
 * UpgradeApplication} against them. The ring's bundles are the current ones, and so are all classes that the API still
 * has.
 */
final class ReleasedJars extends URLClassLoader {
    static final ClassLoader CURRENT = ReleasedJars.class.getClassLoader();

    ReleasedJars(String release) throws IOException {
        super(
                new URL[] {jar("carousel.embedded", release), jar("carousel.blocks", release)},
                new URLClassLoader(new URL[] {jar("carousel.api", release)}, CURRENT));
    }

    private static URL jar(String name, String release) throws IOException {
        return Path.of("../../cnf/released/carousel", name, release, name + "-" + release + ".jar")
                .toRealPath()
                .toUri()
                .toURL();
    }

    /** Starts the application with {@link #CURRENT} or with the jars of a release. */
    static UpgradeInstance start(ClassLoader version, List<String> members, String address, Path data) {
        return start(version, members, address, data, null);
    }

    static UpgradeInstance start(
            ClassLoader version, List<String> members, String address, @Nullable Path data, byte @Nullable [] key) {
        try {
            return (UpgradeInstance) version.loadClass(UpgradeApplication.class.getName())
                    .getConstructor(List.class, String.class, Path.class, byte[].class)
                    .newInstance(members, address, data, key);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The node " + address + " did not start", e);
        }
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        String file = name.replace('.', '/') + ".class";
        if (!name.equals(UpgradeApplication.class.getName())) {
            return findResource(file) == null ? super.loadClass(name, resolve) : findClass(name);
        }
        try (InputStream in = Objects.requireNonNull(CURRENT.getResourceAsStream(file))) {
            byte[] code = in.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
