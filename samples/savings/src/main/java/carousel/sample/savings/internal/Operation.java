package carousel.sample.savings.internal;

/**
 * A deposit or withdrawal.
 *
 * @param origin a random number that identifies one run of the requesting member
 * @param sequence the origin's operation number, consecutive from 1
 * @param pennies the change of the balance; negative for a withdrawal
 */
record Operation(long origin, long sequence, long pennies) {}
