/**
 * Keeps two partitions from being quorate at once (totem-protocol 25). Members promise each other to commit no quorate
 * ring without the other for a while, and a member reports quorum only while it holds enough promises. Safety depends
 * only on this package and on the rate of the clocks, which a hypervisor's pause can stop. Failure detection decides
 * only when a ring change is attempted.
 */
@NullMarked
package carousel.totem.internal.lease;

import org.jspecify.annotations.NullMarked;
