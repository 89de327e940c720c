package carousel.config.internal.grammar;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** File encodings and line endings that editors produce and Corosync cannot read. */
public enum UnsupportedEncoding {
    /** UTF-8 with a byte-order mark, as saved on Windows. */
    UTF_8_WITH_MARK(StandardCharsets.UTF_8, "begins with a byte-order mark; save it as UTF-8 without one"),
    /** Little-endian UTF-16, which Windows calls "Unicode". */
    UTF_16_LITTLE(StandardCharsets.UTF_16LE, "is saved in UTF-16; save it as UTF-8 without a byte-order mark"),
    /** Big-endian UTF-16. */
    UTF_16_BIG(StandardCharsets.UTF_16BE, "is saved in UTF-16; save it as UTF-8 without a byte-order mark"),
    /** Lines that end with only a carriage return. Other systems read the file as a single line. */
    OLD_MAC(
            StandardCharsets.ISO_8859_1,
            "has lines that end with a carriage return alone, as on old Macs; save it with line feeds (LF, Unix)");

    private static final int SAMPLE_BYTES = 64;
    private static final char BYTE_ORDER_MARK = '\ufeff';

    private final Charset charset;
    private final String problem;

    UnsupportedEncoding(Charset charset, String problem) {
        this.charset = charset;
        this.problem = problem;
    }

    /** Detects an unsupported encoding or line ending. Returns null if Corosync can read the file as it is. */
    public static @Nullable UnsupportedEncoding of(byte[] content) {
        String bytes = new String(content, StandardCharsets.ISO_8859_1);
        if (bytes.startsWith("\u00ef\u00bb\u00bf")) {
            return UTF_8_WITH_MARK;
        }
        if (bytes.startsWith("\u00ff\u00fe") || isZeroAtEvery(content, 1)) {
            return UTF_16_LITTLE;
        }
        if (bytes.startsWith("\u00fe\u00ff") || isZeroAtEvery(content, 0)) {
            return UTF_16_BIG;
        }
        boolean hasReturnBeforeEnd = bytes.lastIndexOf('\r', bytes.length() - 2) >= 0;
        return hasReturnBeforeEnd && !bytes.contains("\n") ? OLD_MAC : null;
    }

    /** Returns whether every second byte is zero, as it is for ASCII characters in UTF-16. */
    private static boolean isZeroAtEvery(byte[] content, int first) {
        int end = Math.min(content.length, SAMPLE_BYTES);
        for (int i = 0; i < end; i++) {
            if (content[i] == 0 != (i % 2 == first)) {
                return false;
            }
        }
        return end > 1;
    }

    /** Returns the problem and its fix, as a phrase to append to the file name. */
    public String problem() {
        return problem;
    }

    /** Converts the content to UTF-8 without a byte-order mark, or its carriage returns to line feeds. */
    public byte[] normalise(byte[] content) {
        String text = new String(content, charset);
        if (this == OLD_MAC) {
            return text.replace('\r', '\n').getBytes(charset);
        }
        boolean isMarked = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK;
        return text.substring(isMarked ? 1 : 0).getBytes(StandardCharsets.UTF_8);
    }
}
