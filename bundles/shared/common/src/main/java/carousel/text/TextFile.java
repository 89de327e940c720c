package carousel.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the text files that users write. Only corosync.conf is read otherwise, because it may contain any byte. */
public final class TextFile {
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private TextFile() {}

    /**
     * Reads a file in UTF-8, and returns its text without a leading byte order mark.
     *
     * @throws FileSystemException if the file has another encoding or more than {@code maxBytes} bytes; the message
     *     names the file, and {@link FileSystemException#getReason} returns the rest of it
     */
    public static String read(Path file, int maxBytes) throws IOException {
        byte[] content;
        try (InputStream input = Files.newInputStream(file)) {
            content = input.readNBytes(maxBytes + 1);
        }
        if (content.length > maxBytes) {
            throw new FileSystemException(file.toString(), null, "it has more than " + maxBytes + " bytes");
        }
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content))
                    .toString();
        } catch (CharacterCodingException _) {
            throw notUtf8(file);
        }
        // ASCII text in UTF-16 is valid UTF-8, in which every second character is zero.
        if (text.indexOf('\0') >= 0) {
            throw notUtf8(file);
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    private static FileSystemException notUtf8(Path file) {
        return new FileSystemException(file.toString(), null, "it is not UTF-8 text; save it as UTF-8");
    }
}
