package carousel.config.internal.grammar;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import java.math.BigInteger;
import java.util.regex.Pattern;

/** The unsigned (U) and signed (I) integer types of the configuration map, with their ranges. */
public enum NumberType {
    U8(CmapType.UINT8, "0", "255"),
    U16(CmapType.UINT16, "0", "65535"),
    U32(CmapType.UINT32, "0", "4294967295"),
    I32(CmapType.INT32, "-2147483648", "2147483647"),
    U64(CmapType.UINT64, "0", "18446744073709551615");

    private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");

    private final CmapType type;
    private final BigInteger min;
    private final BigInteger max;

    NumberType(CmapType type, String min, String max) {
        this.type = type;
        this.min = new BigInteger(min);
        this.max = new BigInteger(max);
    }

    /** Parses a value. The key is only used in the error message. */
    public CmapValue.IntegerValue parse(String key, String text) throws InvalidLineException {
        if (INTEGER.matcher(text).matches()) {
            BigInteger value = new BigInteger(text);
            if (value.compareTo(min) >= 0 && value.compareTo(max) <= 0) {
                return new CmapValue.IntegerValue(type, value.longValue());
            }
        }
        String expected = this == U64 ? "unsigned integer" : "integer in range (" + min + ".." + max + ")";
        throw new InvalidLineException(
                "Value of key \"" + key + "\" is expected to be " + expected + ", but \"" + text + "\" was given");
    }
}
