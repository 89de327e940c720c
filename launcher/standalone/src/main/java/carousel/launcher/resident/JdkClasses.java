package carousel.launcher.resident;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.crypto.Cipher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preloads the JDK classes that the event loop uses, so that it does not have to read them from a disk that may be
 * stalled.
 *
 * <p>Preloading all of {@code java.base} would take too much time and metaspace. The JVM reads the remaining classes on
 * demand with {@code pread}, and {@link MappedFiles} keeps them in the page cache.
 */
final class JdkClasses {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private static final Set<String> WHOLE_PACKAGES = Set.of(
            "java/nio",
            "java/nio/charset",
            "java/nio/file",
            "java/nio/file/attribute",
            "java/time/format",
            "java/time/temporal",
            "java/util",
            "java/util/concurrent",
            "java/util/concurrent/atomic",
            "java/util/concurrent/locks",
            "java/util/function",
            "java/util/regex",
            "java/util/stream",
            "javax/crypto/spec",
            "jdk/internal/access",
            "jdk/internal/math",
            "jdk/internal/ref",
            "sun/security/jca");

    /** The packages that are preloaded only in part, each with the name prefixes of the classes to preload. */
    private static final Map<String, List<String>> PARTS_OF_PACKAGES = Map.ofEntries(
            Map.entry(
                    "com/sun/crypto/provider",
                    List.of("AESC", "CipherBlock", "CipherCore", "Electronic", "Feedback", "Padding", "PKCS5")),
            Map.entry("java/io", List.of("Buffered", "ByteArray", "Data", "Filter", "Print", "String")),
            Map.entry(
                    "java/lang",
                    List.of("CharSequence", "CharacterData0", "Process", "Stack", "String", "Thread", "Throwable")),
            Map.entry("java/lang/invoke", List.of("MethodHandleImpl", "VarHandle")),
            Map.entry("java/net", List.of("Inet", "Interface", "NetworkInterface", "Standard", "UnixDomain")),
            Map.entry("java/security", List.of("AllPermission", "Key", "MessageDigest", "Permissions", "SecureRandom")),
            Map.entry("java/time", List.of("Clock", "Duration", "Instant")),
            Map.entry("java/util/zip", List.of("Adler", "CRC32", "Checked", "Deflater", "Inflater")),
            Map.entry("javax/crypto", List.of("Cipher", "JceSecurity", "Mac", "NullCipher", "SecretKey")),
            Map.entry("jdk/internal/misc", List.of("InnocuousThread", "ScopedMemory")),
            Map.entry("jdk/internal/reflect", List.of("")),
            Map.entry("sun/nio/ch", List.of("ChannelInput", "FileChannel", "Interruptible", "Util")),
            Map.entry("sun/nio/cs", List.of("ISO_8859_1$", "Stream", "ThreadLocal", "US_ASCII", "UTF_8")),
            Map.entry("sun/nio/fs", List.of("AbstractBasic", "Linux", "Native", "Unix", "Util")),
            Map.entry("sun/security/provider", List.of("ByteArrayAccess", "DigestBase", "MD5", "NativePRNG", "SHA")),
            Map.entry("sun/security/util", List.of("ArrayUtil")));

    /** The initialisers of these classes look for a native library. */
    private static final List<String> NATIVE_CLASSES = List.of(
            "java.net.InetAddress",
            "java.net.NetworkInterface",
            "java.util.zip.Adler32",
            "java.util.zip.CRC32",
            "java.util.zip.Deflater",
            "java.util.zip.Inflater",
            "sun.nio.ch.Net",
            // A node may first need these after an update of the JDK, when the libraries belong to another version.
            "java.lang.management.ManagementFactory",
            "com.sun.management.internal.PlatformMBeanProviderImpl",
            "sun.nio.ch.sctp.SctpChannelImpl");

    /** The first call of a record's generated methods loads the classes that generate them. */
    private record Sample(int number, long wide, String text) {}

    private JdkClasses() {}

    /**
     * Initialises the classes that load a native library. Call this before bundles start: on Java 17, such an
     * initialiser can deadlock with another thread that is loading a library, such as Netty's (JDK-8266310).
     */
    static void loadNativeLibraries() {
        NATIVE_CLASSES.forEach(name -> load(name, true));
    }

    /** Preloads the JDK classes. */
    static void load() {
        try {
            Path file = Path.of(System.getProperty("java.home"), "lib", "modules");
            for (String name : ModuleImage.read(file).classes("java.base", JdkClasses::isUsed)) {
                load(name, false);
            }
            Sample sample = new Sample(1, 1, "");
            var unusedResults = List.of(
                    sample.equals(new Sample(1, 1, "")), sample.hashCode(), sample.toString(), switchOnType(sample));
        } catch (IOException | RuntimeException | LinkageError e) {
            warn(e);
        }
    }

    /** The first switch on types loads the classes that generate its code. */
    private static int switchOnType(Object value) {
        return switch (value) {
            case Sample sample -> sample.number();
            case String text -> text.length();
            default -> 0;
        };
    }

    /** Makes the JDK read the files that it would otherwise read at a configuration reload. */
    static void readFiles() {
        try {
            var unusedRules = ZoneId.systemDefault().getRules(); // reads tzdb.dat and /etc/localtime
            var unusedCipher = Cipher.getInstance("AES/CBC/NoPadding"); // reads the security settings and providers
        } catch (GeneralSecurityException | RuntimeException | LinkageError e) {
            warn(e);
        }
    }

    private static void warn(Throwable cause) {
        LOGGER.warn(
                "The JDK's classes cannot be loaded in advance, so a stalled disk may stop the node: {}",
                cause.toString());
    }

    private static boolean isUsed(String parent, String name) {
        if (WHOLE_PACKAGES.contains(parent) || (parent.startsWith("java") && isThrowable(name))) {
            return true;
        }
        for (String prefix : PARTS_OF_PACKAGES.getOrDefault(parent, List.of())) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the name is that of an exception class. These are preloaded, because the bytecode verifier loads
     * every exception class that a method catches.
     */
    private static boolean isThrowable(String name) {
        return name.endsWith("Exception") || name.endsWith("Error");
    }

    private static void load(String name, boolean initialise) {
        try {
            Class.forName(name, initialise, null);
        } catch (ClassNotFoundException | LinkageError e) {
            LOGGER.debug("Cannot preload the JDK class {}", name, e);
        }
    }
}
