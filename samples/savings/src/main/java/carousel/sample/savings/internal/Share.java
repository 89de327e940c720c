package carousel.sample.savings.internal;

/**
 * The totals of the operations from one origin (one run of a member).
 *
 * @param sequence the number of its last operation
 * @param deposited the sum of its deposits, in pennies
 * @param withdrawn the sum of its accepted withdrawals, in pennies
 */
record Share(long sequence, long deposited, long withdrawn) implements Comparable<Share> {
    static final Share NONE = new Share(0, 0, 0);

    /** Orders shares by sequence number. The amounts are compared only to make the order total. */
    @Override
    public int compareTo(Share other) {
        int bySequence = Long.compare(sequence, other.sequence);
        if (bySequence != 0) {
            return bySequence;
        }
        int byWithdrawn = Long.compare(withdrawn, other.withdrawn);
        return byWithdrawn != 0 ? byWithdrawn : Long.compare(deposited, other.deposited);
    }

    long balance() {
        return deposited - withdrawn;
    }
}
