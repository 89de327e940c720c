package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;

/** Integer arithmetic on map values. */
final class Numbers {
    private Numbers() {}

    /** Returns the key's value plus {@code step}, wrapping around at the limits of its type. */
    static CmapValue adjusted(String key, CmapValue value, int step) {
        if (!(value instanceof CmapValue.IntegerValue number)) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "The value of " + key + " is of type " + value.type().shortName() + ", expected an integer.");
        }
        CmapType type = number.type();
        int spareBits = Long.SIZE - Byte.SIZE * type.sizeBytes();
        long sum = (number.number() + step) << spareBits;
        return new CmapValue.IntegerValue(type, type.isSigned() ? sum >> spareBits : sum >>> spareBits);
    }
}
