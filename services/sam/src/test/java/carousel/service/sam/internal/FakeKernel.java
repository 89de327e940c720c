package carousel.service.sam.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import carousel.service.sam.internal.singleton.HostId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs the supervisor's real classes against a directory that stands for the kernel's files, as {@code ScriptHost} does
 * for the scripts. It loads a second copy of each class, in which the known paths begin with that directory. The test
 * thus also covers which file the code reads.
 */
public final class FakeKernel extends ClassLoader {
    private static final String PACKAGE_PREFIX = "carousel.service.sam.";
    private static final List<String> PATHS =
            List.of("/proc/sys/kernel/random/boot_id", "/proc/1/mountinfo", "/sys/dev/block");

    private final Path root;

    /** Creates a kernel whose files are in {@code proc} and {@code sys} below this directory. */
    public FakeKernel(Path root) {
        super(FakeKernel.class.getClassLoader());
        this.root = root;
    }

    /** Returns the host id of a state directory on this kernel. */
    public long hostId(Path directory) throws ReflectiveOperationException {
        return (Long) call(HostId.class, "of", directory);
    }

    /** Calls a static method in the copy of a class. Its arguments and its result must have types of the JDK. */
    public Object call(Class<?> owner, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Stream.of(loadClass(owner.getName()).getDeclaredMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(name));
        method.setAccessible(true);
        return method.invoke(null, arguments);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PACKAGE_PREFIX)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? copy(name) : loaded;
        }
    }

    private Class<?> copy(String name) throws ClassNotFoundException {
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            String code = new String(in.readAllBytes(), ISO_8859_1);
            for (String path : PATHS) {
                code = code.replace(constant(path), constant(root + path));
            }
            return defineClass(name, code.getBytes(ISO_8859_1), 0, code.length());
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Returns a string as a class file stores it, with one character for each byte. */
    private static String constant(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new DataOutputStream(bytes).writeUTF(text);
        return bytes.toString(ISO_8859_1);
    }
}
