package carousel.api.cmap;

/** The types of values in the configuration map (cmap_get(3), services reference 5.1). */
public enum CmapType {
    /** A signed 8-bit integer. */
    INT8(1, "i8", 1, true),
    /** An unsigned 8-bit integer. */
    UINT8(2, "u8", 1, false),
    /** A signed 16-bit integer. */
    INT16(3, "i16", 2, true),
    /** An unsigned 16-bit integer. */
    UINT16(4, "u16", 2, false),
    /** A signed 32-bit integer. */
    INT32(5, "i32", 4, true),
    /** An unsigned 32-bit integer. */
    UINT32(6, "u32", 4, false),
    /** A signed 64-bit integer. */
    INT64(7, "i64", 8, true),
    /** An unsigned 64-bit integer. */
    UINT64(8, "u64", 8, false),
    /** A 32-bit IEEE 754 floating-point number. */
    FLOAT(9, "flt", 4, true),
    /** A 64-bit IEEE 754 floating-point number. */
    DOUBLE(10, "dbl", 8, true),
    /** A string, which is NUL-terminated in C. */
    STRING(11, "str", 0, false),
    /** Arbitrary bytes. */
    BINARY(12, "bin", 0, false);

    private final int code;
    private final String shortName;
    private final int sizeBytes;
    private final boolean signed;

    CmapType(int code, String shortName, int sizeBytes, boolean signed) {
        this.code = code;
        this.shortName = shortName;
        this.sizeBytes = sizeBytes;
        this.signed = signed;
    }

    /** Returns the number of this type in Corosync's {@code cmap.h}. */
    public int code() {
        return code;
    }

    /** Returns the name that {@code corosync-cmapctl} accepts and prints. */
    public String shortName() {
        return shortName;
    }

    /** Returns the size of a value in bytes, or 0 if the type has no fixed size. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /** Returns whether values can be negative. */
    public boolean isSigned() {
        return signed;
    }

    /** Returns whether this is an integer type. */
    public boolean isInteger() {
        return code <= UINT64.code;
    }
}
