package carousel.itest.simulator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import carousel.api.loop.EventLoop;
import java.io.ByteArrayOutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Rewrites a class of the previous release so that it uses the names of this build's API. */
final class RenamedApi {
    private static final Pattern API_CLASS = Pattern.compile("carousel/api/((?:\\w+/)*)([\\w$]+)");

    /** The names that have not just moved. An empty interface replaces a deleted one that no simulation calls. */
    private static final Map<String, String> REPLACEMENTS = Map.of(
            "OLDER_CAROUSEL", "CAROUSEL_WITHOUT_REPORTS",
            "carousel/api/diagnosis/ProblemSource", "java/io/Serializable");

    /** The offset of the constant pool's first entry in a class file. */
    private static final int POOL_OFFSET = 10;

    private RenamedApi() {}

    /** Returns the class file with new strings in its constant pool. Nothing else in the file depends on their length. */
    static byte[] apply(byte[] classFile) {
        ByteBuffer in = ByteBuffer.wrap(classFile);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(take(in, POOL_OFFSET));
        for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
            out.write(in.get());
            if (entry instanceof Utf8Entry) {
                String text = new String(take(in, Short.toUnsignedInt(in.getShort())), ISO_8859_1);
                byte[] renamed = rename(text).getBytes(ISO_8859_1);
                out.write(renamed.length >> Byte.SIZE);
                out.write(renamed.length);
                out.writeBytes(renamed);
            } else {
                out.writeBytes(take(in, bytesAfterTag(entry)));
            }
        }
        out.writeBytes(take(in, in.remaining()));
        return out.toByteArray();
    }

    private static int bytesAfterTag(PoolEntry entry) {
        return switch (entry.tag()) {
            case PoolEntry.TAG_CLASS, PoolEntry.TAG_STRING, PoolEntry.TAG_METHOD_TYPE -> 2;
            case PoolEntry.TAG_METHOD_HANDLE -> 3;
            case PoolEntry.TAG_LONG, PoolEntry.TAG_DOUBLE -> 8;
            default -> 4;
        };
    }

    private static byte[] take(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static String rename(String text) {
        return API_CLASS
                .matcher(REPLACEMENTS.getOrDefault(text, text))
                .replaceAll(name -> Matcher.quoteReplacement(Stream.of(
                                name.group(),
                                "carousel/api/internal/" + name.group(1) + name.group(2),
                                "carousel/api/internal/" + name.group(2))
                        .filter(candidate -> EventLoop.class.getResource("/" + candidate + ".class") != null)
                        .findFirst()
                        .orElse(name.group())));
    }
}
