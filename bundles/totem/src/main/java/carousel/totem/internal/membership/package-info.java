/** Forms a new ring: gather, commit, recovery and installation. */
@NullMarked
package carousel.totem.internal.membership;

import org.jspecify.annotations.NullMarked;
