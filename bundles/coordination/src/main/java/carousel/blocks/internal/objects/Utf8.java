package carousel.blocks.internal.objects;

/** Measures strings without encoding them. */
public final class Utf8 {
    private Utf8() {}

    /** Returns the length of a string in UTF-8, or -1 if it has an unpaired surrogate, which UTF-8 cannot encode. */
    public static long length(String text) {
        int ascii = 0;
        while (ascii < text.length() && text.charAt(ascii) < 0x80) {
            ascii++;
        }
        long bytes = ascii;
        for (int i = ascii; i < text.length(); ) {
            int code = text.codePointAt(i);
            if (code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE) {
                return -1;
            }
            bytes += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x1_0000 ? 3 : 4;
            i += Character.charCount(code);
        }
        return bytes;
    }
}
