package carousel.blocks;

import org.osgi.annotation.versioning.ConsumerType;

/** Learns whether this member can use its locks, maps and counters. Calls never run concurrently. */
@FunctionalInterface
@ConsumerType
public interface AvailabilityListener {
    /**
     * Reports the availability. The first call reports the current value, and the values of later calls alternate.
     *
     * @param available true if this member has the current state and reaches a majority of the voters
     */
    void availabilityChanged(boolean available);
}
