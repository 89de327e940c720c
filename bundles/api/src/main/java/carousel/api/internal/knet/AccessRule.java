package carousel.api.internal.knet;

import java.net.InetAddress;
import java.util.Arrays;

/**
 * An entry in a link's access list. It accepts or rejects packets by source address and ignores ports (knet-wire 3.2).
 *
 * @param action the action for a matching packet
 * @param kind how the source address is matched
 * @param first the address, the network, or the first address of the range
 * @param second the same address, the mask, or the last address of the range; of the same family as {@code first}
 */
public record AccessRule(Action action, Kind kind, InetAddress first, InetAddress second) {
    /** The action for a matching packet. */
    public enum Action {
        /** The packet is accepted. */
        ACCEPT,
        /** The packet is dropped. */
        REJECT
    }

    /** How a source address is matched. */
    public enum Kind {
        /** The address equals {@code first}. */
        ADDRESS,
        /** The address is in a network: {@code (address & second) == first}. */
        MASK,
        /** The address is between {@code first} and {@code second}, inclusive. */
        RANGE
    }

    /**
     * Validates the addresses.
     *
     * @throws IllegalArgumentException if their families differ, or the end of a range is lower than its start
     */
    public AccessRule {
        if (first.getClass() != second.getClass()) {
            throw new IllegalArgumentException("first " + first.getHostAddress() + " and second "
                    + second.getHostAddress() + " have different address families.");
        }
        if (kind == Kind.RANGE && compare(first.getAddress(), second.getAddress()) > 0) {
            throw new IllegalArgumentException("The range begins at " + first.getHostAddress()
                    + ", which is after its end " + second.getHostAddress() + ".");
        }
    }

    /** Returns a rule for one address. */
    public static AccessRule address(Action action, InetAddress address) {
        return new AccessRule(action, Kind.ADDRESS, address, address);
    }

    /** Returns a rule for a network. */
    public static AccessRule mask(Action action, InetAddress network, InetAddress mask) {
        return new AccessRule(action, Kind.MASK, network, mask);
    }

    /** Returns a rule for an inclusive range of addresses. */
    public static AccessRule range(Action action, InetAddress from, InetAddress to) {
        return new AccessRule(action, Kind.RANGE, from, to);
    }

    /** Returns whether this rule matches an address. */
    public boolean matches(InetAddress address) {
        if (address.getClass() != first.getClass()) {
            return false;
        }
        return switch (kind) {
            case ADDRESS -> address.equals(first);
            case MASK -> isMasked(address.getAddress(), first.getAddress(), second.getAddress());
            case RANGE ->
                compare(address.getAddress(), first.getAddress()) >= 0
                        && compare(address.getAddress(), second.getAddress()) <= 0;
        };
    }

    private static boolean isMasked(byte[] address, byte[] network, byte[] mask) {
        for (int i = 0; i < address.length; i++) {
            if ((address[i] & mask[i]) != network[i]) {
                return false;
            }
        }
        return true;
    }

    private static int compare(byte[] left, byte[] right) {
        return Arrays.compareUnsigned(left, right);
    }
}
