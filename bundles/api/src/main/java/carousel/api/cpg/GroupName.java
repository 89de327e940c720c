package carousel.api.cpg;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The name of a process group: up to 128 arbitrary bytes (totem-wire 12.2). Instances are immutable. They are compared
 * and ordered by their bytes, unsigned.
 */
public final class GroupName implements Comparable<GroupName> {
    private final byte[] bytes;
    private final int hash;

    private GroupName(byte[] bytes) {
        this.bytes = bytes;
        hash = Arrays.hashCode(bytes);
    }

    /**
     * Returns the name that consists of the UTF-8 bytes of a string.
     *
     * @throws CorosyncException INVALID_PARAM if the string is empty, NAME_TOO_LONG if it has more than {@link
     *     Cpg#MAX_GROUP_NAME_BYTES} bytes
     */
    public static GroupName of(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length == 0) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM, "The group name is empty, expected 1 to 128 bytes.");
        }
        return checked(bytes);
    }

    /**
     * Returns the name that consists of a copy of the bytes. The empty name is allowed, because C clients can use it.
     *
     * @throws CorosyncException NAME_TOO_LONG if there are more than {@link Cpg#MAX_GROUP_NAME_BYTES} bytes
     */
    public static GroupName of(byte[] bytes) {
        return checked(bytes.clone());
    }

    private static GroupName checked(byte[] bytes) {
        if (bytes.length > Cpg.MAX_GROUP_NAME_BYTES) {
            throw new CorosyncException(
                    CorosyncStatus.NAME_TOO_LONG,
                    "The group name has " + bytes.length + " bytes, expected at most " + Cpg.MAX_GROUP_NAME_BYTES
                            + ".");
        }
        return new GroupName(bytes);
    }

    /** Returns the length in bytes. */
    public int length() {
        return bytes.length;
    }

    /** Returns a copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Writes the bytes to a buffer at an absolute index. The buffer's position does not change. */
    public void put(ByteBuffer target, int at) {
        target.put(at, bytes);
    }

    /** Returns whether the {@code length} bytes at the absolute index {@code at} of a buffer equal this name. */
    public boolean equalsBytes(ByteBuffer source, int at, int length) {
        if (length != bytes.length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (source.get(at + i) != bytes[i]) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int compareTo(GroupName other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof GroupName that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** Returns the name decoded as UTF-8. Invalid bytes are replaced by U+FFFD. */
    @Override
    public String toString() {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
