package carousel.compression.lzo2.internal;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Finds matches with a hash table of four-byte sequences, and with hash chains if several attempts are allowed. */
final class MatchFinder {
    /** A match is searched for only at positions that are at least this many bytes before the end of the input. */
    static final int LOOK_AHEAD_BYTES = 4;

    private static final int MIN_MATCH_BYTES = 4;
    private static final int MIN_TABLE_BITS = 8;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final int maxTableBits;
    private final int attempts;
    /** Maps the hash of four bytes to their latest position plus one, so that 0 means empty. */
    private final int[] table;

    private int[] chain = {};
    private byte[] in = {};
    private int end;
    private int shift;
    private int distance;
    private int length;

    MatchFinder(int tableBits, int attempts) {
        this.maxTableBits = tableBits;
        this.attempts = attempts;
        table = new int[1 << tableBits];
    }

    /** Starts a new message. A short message uses only part of the table, which is faster to clear. */
    void start(byte[] message, int lengthBytes) {
        in = message;
        end = lengthBytes;
        int wantedBits = Integer.SIZE - Integer.numberOfLeadingZeros(lengthBytes);
        int tableBits = Math.min(maxTableBits, Math.max(MIN_TABLE_BITS, wantedBits));
        shift = Integer.SIZE - tableBits;
        Arrays.fill(table, 0, 1 << tableBits, 0);
        if (attempts > 1 && chain.length < lengthBytes) {
            chain = new int[Math.max(lengthBytes, 2 * chain.length)];
        }
    }

    /** Returns whether the bytes at a position match earlier ones, and adds the position to the table. */
    boolean find(int position) {
        int first = (int) INT.get(in, position);
        int slot = slot(first);
        int candidate = table[slot] - 1;
        insert(position, slot);
        length = 0;
        for (int attempt = 0; attempt < attempts && candidate >= 0; attempt++) {
            int candidateDistance = position - candidate;
            if (candidateDistance > Lzo1xWriter.MAX_DISTANCE) {
                break;
            }
            if ((int) INT.get(in, candidate) == first) {
                int bytes = matchLength(candidate, position);
                if (bytes > length && Lzo1xWriter.isWorthwhile(candidateDistance, bytes)) {
                    length = bytes;
                    distance = candidateDistance;
                }
            }
            candidate = attempts > 1 ? chain[candidate] - 1 : -1;
        }
        return length > 0;
    }

    /** Adds the positions inside a match to the table: all of them if chains are used, otherwise only the last two. */
    void skip(int from, int to) {
        int start = attempts > 1 ? from : Math.max(from, to - 2);
        int last = Math.min(to, end - LOOK_AHEAD_BYTES + 1);
        for (int position = start; position < last; position++) {
            insert(position, slot((int) INT.get(in, position)));
        }
    }

    int distance() {
        return distance;
    }

    int length() {
        return length;
    }

    void free() {
        in = new byte[0];
        chain = new int[0];
    }

    private void insert(int position, int slot) {
        if (attempts > 1) {
            chain[position] = table[slot];
        }
        table[slot] = position + 1;
    }

    private int slot(int fourBytes) {
        return (fourBytes * 0x9e3779b1) >>> shift;
    }

    private int matchLength(int candidate, int position) {
        int bytes = MIN_MATCH_BYTES;
        while (position + bytes + Integer.BYTES <= end
                && (int) INT.get(in, candidate + bytes) == (int) INT.get(in, position + bytes)) {
            bytes += Integer.BYTES;
        }
        while (position + bytes < end && in[candidate + bytes] == in[position + bytes]) {
            bytes++;
        }
        return bytes;
    }
}
