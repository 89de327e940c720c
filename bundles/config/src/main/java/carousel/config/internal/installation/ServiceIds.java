package carousel.config.internal.installation;

import carousel.api.config.ClusterConfiguration;
import carousel.api.service.BuiltInServiceIds;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * Finds user-supplied cluster services whose id clashes with that of a configured built-in service. The ids are read
 * from the class files, because {@code carousel check} must not run deployed code. If a service computes its id, only
 * the running node can detect the clash.
 */
public final class ServiceIds {
    private static final int MAX_CLASS_BYTES = 1 << 20;
    private static final byte BIPUSH = 0x10;
    private static final byte IRETURN = (byte) 0xac;

    /** The instructions of a Code attribute follow max_stack, max_locals and code_length (JVMS 4.7.3). */
    private static final int CODE_OFFSET = 8;

    private ServiceIds() {}

    /** Returns a warning for each user service that has the id of a configured built-in service. */
    public static List<String> conflicts(NodeInstallation installation, ClusterConfiguration configuration) {
        List<String> warnings = new ArrayList<>();
        for (BundleJar bundle : installation.bundles().toList()) {
            try (JarFile jar = new JarFile(bundle.file().toFile(), false)) {
                for (int id : idsIn(jar)) {
                    BuiltInServiceIds.conflict("a service in " + bundle.file(), id, configuration)
                            .ifPresent(warnings::add);
                }
            } catch (IOException e) {
                warnings.add("the service ids in " + bundle.file() + " cannot be read: " + e);
            }
        }
        return warnings;
    }

    private static List<Integer> idsIn(JarFile jar) throws IOException {
        Manifest manifest = jar.getManifest();
        String imports = manifest == null ? null : manifest.getMainAttributes().getValue("Import-Package");
        List<Integer> ids = new ArrayList<>();
        if (imports != null && imports.contains("carousel.api.service")) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(".class") && entry.getSize() <= MAX_CLASS_BYTES) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        constantId(in.readNBytes(MAX_CLASS_BYTES)).ifPresent(ids::add);
                    }
                }
            }
        }
        return ids;
    }

    /**
     * Parses a class file (JVMS 4.1) and returns the constant that its method {@code int id()} returns. The result is
     * empty if there is no such constant or the class is a LocalService.
     */
    private static OptionalInt constantId(byte[] classFile) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(classFile));
        in.skipNBytes(8); // magic and version
        List<String> strings = readConstantPool(in);
        if (!strings.contains("id") || strings.contains("carousel/api/service/LocalService")) {
            return OptionalInt.empty();
        }
        in.skipNBytes(6); // flags, this class and superclass
        in.skipNBytes(2L * in.readUnsignedShort()); // interfaces
        for (int table = 0; table < 2; table++) { // fields and methods have the same layout
            for (int members = in.readUnsignedShort(); members > 0; members--) {
                in.skipNBytes(2); // flags
                String signature = readString(in, strings) + readString(in, strings);
                for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
                    boolean isIdCode = readString(in, strings).equals("Code") && signature.equals("id()I");
                    byte[] value = in.readNBytes(Math.max(0, in.readInt()));
                    if (isIdCode
                            && value.length > CODE_OFFSET + 2
                            && value[CODE_OFFSET] == BIPUSH
                            && value[CODE_OFFSET + 2] == IRETURN) {
                        return OptionalInt.of(value[CODE_OFFSET + 1]);
                    }
                }
            }
        }
        return OptionalInt.empty();
    }

    /** Returns the strings of the constant pool by index; other entries are empty (JVMS 4.4). */
    private static List<String> readConstantPool(DataInputStream in) throws IOException {
        String[] strings = new String[in.readUnsignedShort()];
        Arrays.fill(strings, "");
        int index = 1;
        while (index < strings.length) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case 1 -> strings[index] = in.readUTF();
                case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> in.skipNBytes(8);
                default -> throw new IOException("unknown constant pool tag " + tag);
            }
            index += tag == 5 || tag == 6 ? 2 : 1; // a long or double takes two entries
        }
        return Arrays.asList(strings);
    }

    private static String readString(DataInputStream in, List<String> strings) throws IOException {
        int index = in.readUnsignedShort();
        return index < strings.size() ? strings.get(index) : "";
    }
}
