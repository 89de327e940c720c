/** Service 3 (quorum) and service 5 (votequorum): count votes and report whether the partition is quorate. */
@NullMarked
package carousel.service.quorum.internal;

import org.jspecify.annotations.NullMarked;
