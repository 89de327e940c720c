package carousel.launcher.archive;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.osgi.framework.Constants;

/**
 * The jar {@code classes.jar}, which has the classes and resources of the bundles that {@link SharedClasses} may load
 * from the class path. The same bundles always give the same bytes.
 */
public final class SharedJar {
    /** The entry that lists the file names of the bundles in the jar. */
    private static final String INDEX = "META-INF/carousel-bundles";

    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2025, 1, 1, 0, 0);

    /**
     * The bundles that every node runs, and their libraries. A bundle qualifies if it does not depend on having a class
     * loader of its own, and does not read resources on the event loop. See also {@link DynamicImports}.
     */
    private static final Set<String> CANDIDATES = Set.of(
            "carousel.api",
            "carousel.cluster",
            "carousel.config",
            "carousel.crypto.jce",
            "carousel.crypto.libcrypto",
            "carousel.deployment",
            "carousel.engine",
            "carousel.ipc",
            "carousel.knet",
            "carousel.loop",
            "carousel.native",
            "carousel.recorder",
            "carousel.replacement",
            "carousel.service.cfg",
            "carousel.service.cmap",
            "carousel.service.cpg",
            "carousel.service.mon",
            "carousel.service.nozzle",
            "carousel.service.quorum",
            "carousel.service.sam",
            "carousel.shell",
            "carousel.text",
            "carousel.totem",
            "carousel.totemudp",
            "carousel.transport.udp",
            "com.google.gson",
            "com.sun.jna",
            "io.netty.buffer",
            "io.netty.common",
            "io.netty.resolver",
            "io.netty.transport",
            "io.netty.transport-classes-epoll",
            "io.netty.transport-native-epoll.linux-aarch_64",
            "io.netty.transport-native-epoll.linux-x86_64",
            "io.netty.transport-native-unix-common",
            "org.apache.felix.configadmin",
            "org.apache.felix.fileinstall",
            "org.apache.felix.gogo.runtime",
            "org.apache.felix.log",
            "org.apache.felix.scr",
            "org.osgi.service.component",
            "org.osgi.util.function",
            "org.osgi.util.promise");

    private SharedJar() {}

    /**
     * Writes the jar. Called by {@code carousel-archive} with the node's class path.
     *
     * @param arguments the file to write, and the distribution's bundles
     */
    public static void main(String[] arguments) throws IOException {
        List<Path> classPath = new ArrayList<>();
        for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(jar));
        }
        List<Path> bundles = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            Path bundle = Path.of(arguments[i]);
            if (isCandidate(bundle)) {
                bundles.add(bundle);
            }
        }
        for (Path omitted : write(Path.of(arguments[0]), classPath, bundles)) {
            System.err.println("carousel-archive: " + omitted.getFileName() + " will start more slowly, because another"
                    + " jar has a different class or resource of the same name");
        }
    }

    private static boolean isCandidate(Path bundle) {
        try (JarFile jar = open(bundle)) {
            Manifest manifest = jar.getManifest();
            String name =
                    manifest == null ? null : manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME);
            return name != null && CANDIDATES.contains(name.split(";", 2)[0].strip());
        } catch (IOException e) {
            return false; // The node reports a missing or broken jar when it installs the bundles.
        }
    }

    /**
     * Merges bundles into one jar.
     *
     * @param classPath the jars that precede the new one on the class path
     * @return the bundles that were omitted, because an earlier jar has a different entry of the same name
     */
    static List<Path> write(Path file, List<Path> classPath, List<Path> bundles) throws IOException {
        Map<String, Long> checksums = new HashMap<>();
        for (Path library : classPath) {
            try (JarFile jar = open(library)) {
                entries(jar).forEach(entry -> checksums.putIfAbsent(entry.getName(), entry.getCrc()));
            }
        }
        List<Path> omitted = new ArrayList<>();
        StringBuilder index = new StringBuilder();
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            for (Path bundle : bundles) {
                if (add(out, bundle, checksums)) {
                    index.append(bundle.getFileName()).append('\n');
                } else {
                    omitted.add(bundle);
                }
            }
            store(out, INDEX, index.toString().getBytes(StandardCharsets.UTF_8));
        }
        return omitted;
    }

    /** Adds the entries that are new. Adds none and returns false if an entry conflicts with an earlier one. */
    private static boolean add(ZipOutputStream out, Path bundle, Map<String, Long> checksums) throws IOException {
        try (JarFile jar = open(bundle)) {
            List<JarEntry> entries = entries(jar);
            for (JarEntry entry : entries) {
                if (checksums.getOrDefault(entry.getName(), entry.getCrc()) != entry.getCrc()) {
                    return false;
                }
            }
            for (JarEntry entry : entries) {
                if (checksums.putIfAbsent(entry.getName(), entry.getCrc()) == null) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        store(out, entry.getName(), in.readAllBytes());
                    }
                }
            }
            return true;
        }
    }

    private static JarFile open(Path file) throws IOException {
        return new JarFile(file.toFile(), false, ZipFile.OPEN_READ, Runtime.version());
    }

    private static List<JarEntry> entries(JarFile jar) {
        return jar.versionedStream().filter(entry -> isCode(entry.getName())).toList();
    }

    /** Returns whether code may load this entry. The framework reads the metadata from the bundle itself. */
    private static boolean isCode(String name) {
        boolean isMetadata = name.startsWith("OSGI-")
                || name.endsWith("-info.class")
                || (name.startsWith("META-INF/") && !name.startsWith("META-INF/native/"));
        return !isMetadata && !name.endsWith("/");
    }

    private static void store(ZipOutputStream out, String name, byte[] content) throws IOException {
        CRC32 checksum = new CRC32();
        checksum.update(content);
        ZipEntry entry = new ZipEntry(name);
        entry.setMethod(ZipEntry.STORED);
        entry.setSize(content.length);
        entry.setCrc(checksum.getValue());
        entry.setTimeLocal(ENTRY_TIME);
        out.putNextEntry(entry);
        out.write(content);
    }

    /** Returns the file names of the bundles in a shared jar. */
    static List<String> bundles(Path file) throws IOException {
        try (ZipFile jar = new ZipFile(file.toFile())) {
            ZipEntry index = jar.getEntry(INDEX);
            if (index == null) {
                throw new IOException("it has no " + INDEX);
            }
            try (InputStream in = jar.getInputStream(index)) {
                return List.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", 0));
            }
        }
    }

    /** Returns the names of the classes in a shared jar. */
    static List<String> classes(Path file) throws IOException {
        try (ZipFile jar = new ZipFile(file.toFile())) {
            return jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.endsWith(".class"))
                    .map(name -> name.substring(0, name.lastIndexOf('.')).replace('/', '.'))
                    .toList();
        }
    }
}
