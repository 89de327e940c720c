package org.bouncycastle.crypto;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Set;

/**
 * Loads the variant of the library's native code that matches the CPU. The code is extracted to a new temporary file
 * each time, because the JVM does not load one file into two class loaders. The file is deleted after loading.
 *
 * @param services the {@link NativeServices} that have native code
 * @param status the name of the variant, or the reason why none was loaded
 */
record NativeCode(Set<String> services, String status) {
    private static final String RESOURCE_DIRECTORY = "/native/linux/x86_64/";

    static NativeCode load() {
        if (!System.getProperty("os.name", "").equals("Linux")
                || !System.getProperty("os.arch", "").equals("amd64")) {
            return none("native code exists only for Linux on x86_64");
        }
        try {
            load("probe/libbc-probe.so");
            String variant = VariantSelector.getBestVariantName();
            if (variant.equals("none")) {
                return none("the CPU lacks the required instructions");
            }
            load(variant + "/libbc-lts-" + variant + ".so");
            return new NativeCode(Set.copyOf(available()), variant);
        } catch (IOException | UnsatisfiedLinkError e) {
            return none(e.toString());
        }
    }

    private static NativeCode none(String reason) {
        return new NativeCode(Set.of(), reason);
    }

    /** Returns those of knet's ciphers and hashes that Bouncy Castle's native code supports on this CPU. */
    private static Set<String> available() {
        Set<String> services = new HashSet<>();
        if (NativeFeatures.hasAESHardwareSupport() && NativeFeatures.hasCBCHardwareSupport()) {
            services.add(NativeServices.AES_ECB);
            services.add(NativeServices.AES_CBC);
        }
        if (NativeFeatures.hasHardwareSHA256()) {
            services.add(NativeServices.SHA256);
        }
        if (NativeFeatures.hasHardwareSHA384()) {
            services.add(NativeServices.SHA384);
        }
        if (NativeFeatures.hasHardwareSHA512()) {
            services.add(NativeServices.SHA512);
        }
        return services;
    }

    @SuppressWarnings("restricted") // the node runs with --enable-native-access
    private static void load(String name) throws IOException {
        // Pass java.io.tmpdir explicitly: the launcher may have changed it, and newer JDKs cache its initial value.
        Path file =
                Files.createTempFile(Path.of(System.getProperty("java.io.tmpdir")), "carousel-bouncycastle-", ".so");
        try {
            try (InputStream in = NativeCode.class.getResourceAsStream(RESOURCE_DIRECTORY + name)) {
                if (in == null) {
                    throw new IOException(RESOURCE_DIRECTORY + name + " is not in this bundle");
                }
                Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
            }
            System.load(file.toString());
        } finally {
            Files.delete(file);
        }
    }
}
