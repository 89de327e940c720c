package carousel.text;

import java.lang.reflect.Array;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses Apache Felix's typed values, such as {@code I"5"} and {@code ["a", "b"]}, which users' bundles may need. */
final class TypedValues {
    /** Matches one string in double quotes and captures its content. */
    static final Pattern QUOTED = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*+)\"", Pattern.DOTALL);

    private static final Pattern TYPED = Pattern.compile(
            "([TILFDXSCBilfdxscb]?)(?:" + QUOTED + "|\\[\\h*+(?:" + QUOTED + "\\h*+,?\\h*+)*+])", Pattern.DOTALL);

    private TypedValues() {}

    static boolean isTyped(String written) {
        return TYPED.matcher(written).matches();
    }

    /**
     * Converts a value for which {@link #isTyped} is true.
     *
     * @param expansion replaces the escapes and references in each quoted string
     * @return null if a quoted string is not a valid value of the stated type, for example in a password that only
     *     resembles a typed value
     */
    static @Nullable Object convert(String written, UnaryOperator<String> expansion) {
        char code = Character.isLetter(written.charAt(0)) ? written.charAt(0) : 'T';
        Matcher strings = QUOTED.matcher(written);
        try {
            List<Object> elements = strings.results()
                    .map(string -> element(code, expansion.apply(string.group(1))))
                    .toList();
            if (!written.endsWith("]")) {
                return elements.get(0);
            }
            Object array = Array.newInstance(elementType(code), elements.size());
            for (int i = 0; i < elements.size(); i++) {
                Array.set(array, i, elements.get(i));
            }
            return array;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static Object element(char code, String text) {
        // Felix writes a floating-point number as the integer that has the same bits.
        boolean isBits = text.indexOf('.') < 0;
        return switch (Character.toUpperCase(code)) {
            case 'I' -> Integer.valueOf(text);
            case 'L' -> Long.valueOf(text);
            case 'F' -> isBits ? Float.intBitsToFloat(Integer.parseInt(text)) : Float.parseFloat(text);
            case 'D' -> isBits ? Double.longBitsToDouble(Long.parseLong(text)) : Double.parseDouble(text);
            case 'X' -> Byte.valueOf(text);
            case 'S' -> Short.valueOf(text);
            case 'C' -> text.isEmpty() ? '\0' : text.charAt(0);
            case 'B' -> Boolean.valueOf(text);
            default -> text;
        };
    }

    /** Returns the array element type for a Felix type code. A lower-case code selects the primitive type. */
    private static Class<?> elementType(char code) {
        boolean isPrimitive = Character.isLowerCase(code);
        return switch (Character.toUpperCase(code)) {
            case 'I' -> isPrimitive ? int.class : Integer.class;
            case 'L' -> isPrimitive ? long.class : Long.class;
            case 'F' -> isPrimitive ? float.class : Float.class;
            case 'D' -> isPrimitive ? double.class : Double.class;
            case 'X' -> isPrimitive ? byte.class : Byte.class;
            case 'S' -> isPrimitive ? short.class : Short.class;
            case 'C' -> isPrimitive ? char.class : Character.class;
            case 'B' -> isPrimitive ? boolean.class : Boolean.class;
            default -> String.class;
        };
    }
}
