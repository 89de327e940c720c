package carousel.itests.embedding;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Lets JDK 24 load the classes and bundles of Java 25, because CI has no newer JDK for Windows. The instructions of both
 * versions are the same. A call of a method that only Java 25 has still fails.
 */
public final class OlderJvmAgent implements ClassFileTransformer {
    private static final int MAJOR_VERSION_OFFSET = 7;
    private static final byte JAVA_24 = 68;

    /** Writes the agent's jar, for the option {@code -javaagent}. */
    static void writeTo(Path jar) throws IOException {
        String entry = OlderJvmAgent.class.getName().replace('.', '/') + ".class";
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", OlderJvmAgent.class.getName());
        // The class path has this class too, in the version that the JVM rejects.
        manifest.getMainAttributes()
                .putValue("Boot-Class-Path", jar.getFileName().toString());
        try (InputStream own = OlderJvmAgent.class.getResourceAsStream("/" + entry);
                JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(entry));
            out.write(forJava24(own.readAllBytes()));
        }
    }

    public static void premain(String arguments, Instrumentation instrumentation) {
        System.setProperty("java.specification.version", "25"); // Felix resolves the bundles against it.
        instrumentation.addTransformer(new OlderJvmAgent());
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] classFile) {
        return classFile[MAJOR_VERSION_OFFSET] > JAVA_24 ? forJava24(classFile) : null;
    }

    private static byte[] forJava24(byte[] classFile) {
        byte[] copy = classFile.clone();
        copy[MAJOR_VERSION_OFFSET] = JAVA_24;
        return copy;
    }
}
