package carousel.text;

/** Makes untrusted strings safe to print on a terminal. */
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
}
