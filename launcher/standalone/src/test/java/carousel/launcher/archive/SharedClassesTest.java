package carousel.launcher.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.launcher.archive.library.Library;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

/** Runs Felix with a class loader that stands for the class path. */
@Timeout(60)
@SuppressWarnings("NullAway.Init") // The tests that need a framework call start().
class SharedClassesTest {
    private static final String LIBRARY_PACKAGE = Library.class.getPackageName();

    @TempDir
    Path directory;

    private Path libraryJar;
    private Path userJar;
    private URLClassLoader classPath;
    private Framework framework;
    private SharedClasses shared;

    static final class User extends Library {}

    @BeforeEach
    void writeBundles() throws IOException {
        libraryJar = jar("library", Map.of(Constants.EXPORT_PACKAGE, LIBRARY_PACKAGE), classFile(Library.class));
        userJar = jar("user", Map.of(Constants.IMPORT_PACKAGE, LIBRARY_PACKAGE), classFile(User.class));
    }

    @AfterEach
    void stopFramework() throws Exception {
        if (framework != null) {
            framework.stop();
            framework.waitForStop(0);
            classPath.close();
        }
    }

    @Test
    void loadsSharedBundlesFromTheClassPathAndKeepsThemApart() throws Exception {
        List<Bundle> bundles = start(List.of(libraryJar, userJar), libraryJar, userJar);
        Class<?> user = bundles.get(1).loadClass(User.class.getName());
        assertSame(classPath, user.getClassLoader());
        assertSame(user.getSuperclass(), bundles.get(1).loadClass(Library.class.getName()));
        assertEquals(bundles.get(0), FrameworkUtil.getBundle(user.getSuperclass()));
        assertThrows(ClassNotFoundException.class, () -> bundles.get(0).loadClass(User.class.getName()));
        assertThrows(ClassNotFoundException.class, () -> bundles.get(0).loadClass("javax.crypto.Cipher"));
        assertSame(java.sql.Date.class, bundles.get(0).loadClass("java.sql.Date"));
    }

    @Test
    void updatedBundleAndItsUsersGetTheirOwnClasses() throws Exception {
        List<Bundle> bundles = start(List.of(libraryJar, userJar), libraryJar, userJar);
        Class<?> before = bundles.get(1).loadClass(User.class.getName());
        bundles.get(0).update(Files.newInputStream(libraryJar));
        refresh(bundles.get(0));

        Class<?> after = bundles.get(1).loadClass(User.class.getName());
        assertNotSame(before, after);
        assertSame(loader(bundles.get(1)), after.getClassLoader());
        assertSame(loader(bundles.get(0)), after.getSuperclass().getClassLoader());
    }

    @Test
    void refreshedBundleStillUsesASharedLibrary() throws Exception {
        List<Bundle> bundles = start(List.of(libraryJar, userJar), libraryJar, userJar);
        refresh(bundles.get(1));
        Class<?> user = bundles.get(1).loadClass(User.class.getName());
        assertSame(loader(bundles.get(1)), user.getClassLoader());
        assertSame(classPath, user.getSuperclass().getClassLoader());
    }

    @Test
    void doesNotShareABundleThatUsesAnUnsharedOne() throws Exception {
        List<Bundle> bundles = start(List.of(userJar), libraryJar, userJar);
        assertFalse(shared.isShared(bundles.get(1)));
        Class<?> user = bundles.get(1).loadClass(User.class.getName());
        assertSame(loader(bundles.get(1)), user.getClassLoader());
    }

    @Test
    void findsDynamicImportsThatASharedBundleCannotUse() throws Exception {
        Path named = jar("named", Map.of(Constants.DYNAMICIMPORT_PACKAGE, LIBRARY_PACKAGE), Map.of());
        Path any = jar("any", Map.of(Constants.DYNAMICIMPORT_PACKAGE, "*"), Map.of());
        List<BundleWiring> wirings = start(List.of(named, any), libraryJar, named, any).stream()
                .map(bundle -> bundle.adapt(BundleWiring.class))
                .toList();
        assertEquals(List.of(LIBRARY_PACKAGE), DynamicImports.missed(wirings.get(1), wirings.get(0)));
        assertEquals(List.of(), DynamicImports.missed(wirings.get(2), wirings.get(0)));
    }

    @Test
    void omitsABundleWithADifferentClassOfTheSameName() throws IOException {
        Path same = jar("same", Map.of(), classFile(Library.class));
        Path other = jar("other", Map.of(), Map.of(entryName(Library.class), new byte[1]));
        Path file = directory.resolve("classes.jar");
        assertEquals(List.of(other), SharedJar.write(file, List.of(libraryJar), List.of(same, other, userJar)));
        assertEquals(List.of("same.jar", "user.jar"), SharedJar.bundles(file));
        assertEquals(List.of(User.class.getName()), SharedJar.classes(file));

        byte[] first = Files.readAllBytes(file);
        SharedJar.write(file, List.of(libraryJar), List.of(same, other, userJar));
        assertArrayEquals(first, Files.readAllBytes(file));
    }

    @Test
    void sharesNothingWithoutTheArchiveOrAgainstTheSettings() throws IOException {
        Path file = directory.resolve("classes.jar");
        SharedJar.write(file, List.of(), List.of(libraryJar));
        ClassArchive used = new ClassArchive(true, null, file);
        assertTrue(shares(used, Map.of()));
        assertFalse(shares(new ClassArchive(false, null, file), Map.of()));
        assertFalse(shares(new ClassArchive(true, null, userJar), Map.of()));
        assertFalse(shares(used, Map.of("carousel.shared-classes", "false")));
        assertFalse(shares(used, Map.of("carousel.signers.of", "all")));
        assertFalse(shares(used, Map.of(Constants.FRAMEWORK_BOOTDELEGATION, "sun.*")));
    }

    private static boolean shares(ClassArchive archive, Map<String, String> properties) {
        return SharedClasses.of(archive, properties).configure(properties).size() > properties.size();
    }

    private List<Bundle> start(List<Path> onClassPath, Path... jars) throws Exception {
        Path file = directory.resolve("classes.jar");
        SharedJar.write(file, List.of(), onClassPath);
        classPath = new URLClassLoader(new URL[] {file.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
        shared = new SharedClasses(SharedJar.bundles(file), classPath);
        framework = new FrameworkFactory()
                .newFramework(shared.configure(Map.of(
                        Constants.FRAMEWORK_STORAGE, directory.resolve("cache").toString())));
        framework.start();
        List<Bundle> bundles = new ArrayList<>();
        for (Path jar : jars) {
            bundles.add(framework.getBundleContext().installBundle("reference:" + jar.toUri()));
        }
        shared.resolve(framework.getBundleContext(), bundles);
        return bundles;
    }

    private void refresh(Bundle bundle) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        framework.adapt(FrameworkWiring.class).refreshBundles(List.of(bundle), event -> done.countDown());
        done.await();
    }

    private static ClassLoader loader(Bundle bundle) {
        return bundle.adapt(BundleWiring.class).getClassLoader();
    }

    private static String entryName(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }

    private static Map<String, byte[]> classFile(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + entryName(type))) {
            assertNotNull(in);
            return Map.of(entryName(type), in.readAllBytes());
        }
    }

    private Path jar(String name, Map<String, String> headers, Map<String, byte[]> entries) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        main.putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        headers.forEach(main::putValue);
        Path file = directory.resolve(name + ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue());
            }
        }
        return file;
    }
}
