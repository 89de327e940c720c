package carousel.text;

/**
 * Makes untrusted strings safe for a terminal or a log. Control characters are U+0000 to U+001F and U+007F to U+009F.
 */
public final class Printable {
    private Printable() {}

    /** Escapes control characters, so that text from other clients or nodes cannot control the terminal. */
    public static String of(String text) {
        StringBuilder result = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (Character.isISOControl(character)) {
                result.append(String.format("\\x%02x", (int) character));
            } else {
                result.append(character);
            }
        }
        return result.toString();
    }

    /** Replaces each control character with {@code ?}, so that the text cannot forge a log line either. */
    public static String masked(String text) {
        return maskedExcept(text, "");
    }

    /** Truncates the text to {@code maxLength} characters, followed by {@code ...} if it was longer, and masks it. */
    public static String masked(String text, int maxLength) {
        return masked(text.length() > maxLength ? text.substring(0, maxLength) + "..." : text);
    }

    /** Replaces each control character with {@code ?}, unless it occurs in {@code allowed}. */
    public static String maskedExcept(String text, String allowed) {
        char[] characters = text.toCharArray();
        for (int i = 0; i < characters.length; i++) {
            if (Character.isISOControl(characters[i]) && allowed.indexOf(characters[i]) < 0) {
                characters[i] = '?';
            }
        }
        return new String(characters);
    }
}
