package carousel.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Decodes a settings file: by its byte-order mark, otherwise as UTF-8, and as ISO 8859-1 where a line is not valid UTF-8. */
public final class SettingsEncoding {
    private static final String BYTE_ORDER_MARK = "\ufeff";

    /** The charsets detected by byte-order mark. UTF-32LE precedes UTF-16LE, whose mark is a prefix of its own. */
    private static final List<Charset> WITH_MARK = List.of(
            StandardCharsets.UTF_8,
            Charset.forName("UTF-32LE"),
            Charset.forName("UTF-32BE"),
            StandardCharsets.UTF_16LE,
            StandardCharsets.UTF_16BE);

    private SettingsEncoding() {}

    /** Returns the text without a byte-order mark, or throws if the content is not text in a supported encoding. */
    public static String decode(byte[] content) throws IOException {
        String text = characters(content);
        if (text.indexOf('\0') >= 0) {
            throw new IOException("it contains zero bytes, like UTF-16 without a byte-order mark; save it as UTF-8");
        }
        return text;
    }

    private static String characters(byte[] content) throws IOException {
        for (Charset charset : WITH_MARK) {
            byte[] mark = BYTE_ORDER_MARK.getBytes(charset);
            if (content.length >= mark.length && Arrays.equals(content, 0, mark.length, mark, 0, mark.length)) {
                try {
                    return strictly(content, mark.length, charset);
                } catch (CharacterCodingException e) {
                    throw new IOException(
                            "it has the byte-order mark of " + charset + " but another encoding; save it as UTF-8", e);
                }
            }
        }
        // Each line is decoded separately, because an old file may have had lines in UTF-8 appended to it.
        return new String(content, StandardCharsets.ISO_8859_1)
                .lines()
                .map(SettingsEncoding::asUtf8IfValid)
                .collect(Collectors.joining("\n"));
    }

    private static String asUtf8IfValid(String latin1) {
        try {
            return strictly(latin1.getBytes(StandardCharsets.ISO_8859_1), 0, StandardCharsets.UTF_8);
        } catch (CharacterCodingException e) {
            return latin1;
        }
    }

    private static String strictly(byte[] content, int offset, Charset charset) throws CharacterCodingException {
        return charset.newDecoder()
                .decode(ByteBuffer.wrap(content, offset, content.length - offset))
                .toString();
    }
}
