package carousel.launcher.archive;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import org.apache.felix.framework.cache.Content;
import org.jspecify.annotations.Nullable;

/**
 * The class loader that Felix asks first when one wiring of a bundle needs a class. It provides {@code java.*}, as the
 * default loader for boot delegation does. After {@link #share}, it also provides the bundle's own classes from the
 * class path. Felix finds all other classes through the bundle's imports, so the bundle sees no more than usual.
 * Thread-safe.
 */
final class DelegationLoader extends ClassLoader {
    /** Makes Felix continue its search. That happens for most classes, so this exception has no stack trace. */
    private static final class NotDelegatedException extends ClassNotFoundException {
        private static final long serialVersionUID = 1L;

        NotDelegatedException(String name) {
            super(name);
        }

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized") // It accesses no state.
        public Throwable fillInStackTrace() {
            return this;
        }
    }

    private final ClassLoader classPath;
    private volatile @Nullable Content shared;

    DelegationLoader(ClassLoader classPath) {
        super(getPlatformClassLoader());
        this.classPath = classPath;
    }

    /** Provides the classes of this content from the class path. Call it before the bundle loads its first class. */
    void share(Content content) {
        shared = content;
    }

    /** Returns whether this loader provides the class from the class path. This does not read the disk. */
    boolean shares(String className) {
        Content content = shared;
        return content != null && content.hasEntry(className.replace('.', '/') + ".class");
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.startsWith("java.") || name.startsWith("jdk.internal.reflect.")) {
            return getParent().loadClass(name);
        }
        if (shares(name)) {
            return classPath.loadClass(name);
        }
        throw new NotDelegatedException(name);
    }

    @Override
    public @Nullable URL getResource(String name) {
        return name.startsWith("java/") ? super.getResource(name) : null;
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        return name.startsWith("java/") ? super.getResources(name) : Collections.emptyEnumeration();
    }
}
