package carousel.api.internal.maglev;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Computes the keys of {@link SharedFlows}. The hash is NH from UMAC, a sum of products of words and secrets, which is
 * much cheaper than the SipHash that selects a table slot. Instances are immutable.
 *
 * <p>An address is passed as two big-endian halves. An IPv4 address is the lower 32 bits of the low half.
 *
 * <p>A table need not store whole keys. It must keep the bits in {@link #FLOW_BITS} or {@link #CLIENT_BITS}, and may
 * treat keys as equal if they agree in those.
 */
public final class ConnectionHash {
    /** The number of secrets. */
    public static final int SECRETS = 10;

    /** The bits of a flow's key that every table keeps. */
    public static final long FLOW_BITS = (-1L << 25) | 0x7f;

    /** The bits of a client's key that every table keeps. */
    public static final long CLIENT_BITS = (-1L << 34) | 0x7f;

    private final int[] secrets = new int[SECRETS];

    /** Derives the secrets from the key. */
    public ConnectionHash(HashKey key) {
        try {
            ByteBuffer derived = ByteBuffer.wrap(MessageDigest.getInstance("SHA-512")
                    .digest((key + "\0look-up\0").getBytes(StandardCharsets.US_ASCII)));
            derived.asIntBuffer().get(secrets);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM must support SHA-512.", e);
        }
    }

    /** Returns a secret, for a plane that computes the hash outside Java. */
    public int secret(int index) {
        return secrets[index];
    }

    /** Returns the part of a key that depends on the destination. The port is 0 for protocols without ports. */
    public long ofDestination(boolean isV6, long high, long low, int protocol, int port) {
        int to = swapped(port) | (protocol << 16) | ((isV6 ? 6 : 4) << 24);
        return isV6
                ? product(upper(high), to, 0) + product(lower(high), upper(low), 2) + product(lower(low), 0, 4)
                : product(lower(low), to, 0);
    }

    /** Returns the key of a flow, given the {@link #ofDestination} of its packets and their source. */
    public long ofFlow(long destination, boolean isV6, long high, long low, int port) {
        long sum = isV6
                ? product(upper(high), swapped(port), 6)
                        + product(lower(high), upper(low), 8)
                        + product(lower(low), 1, 5)
                : product(lower(low), swapped(port), 6);
        sum += destination;
        sum = (sum ^ (sum >>> Integer.SIZE)) * 0x9e37_79b9_7f4a_7c15L;
        return sum ^ (sum >>> Integer.SIZE);
    }

    /**
     * Returns the key of a client, given the {@link #ofDestination} of the {@link VirtualAddress} and the client's
     * address, in which the bits after the prefix are 0.
     */
    public long ofClient(long service, boolean isV6, long high, long low) {
        return ofFlow(service, isV6, high, low, 0);
    }

    private long product(int one, int other, int secret) {
        return Integer.toUnsignedLong(one + secrets[secret]) * Integer.toUnsignedLong(other + secrets[secret + 1]);
    }

    // The hash is defined on the packet's bytes, read as little-endian words.
    private static int upper(long half) {
        return Integer.reverseBytes((int) (half >>> Integer.SIZE));
    }

    private static int lower(long half) {
        return Integer.reverseBytes((int) half);
    }

    private static int swapped(int port) {
        return Integer.reverseBytes(port) >>> Short.SIZE;
    }
}
