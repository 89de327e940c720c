/** Stores the members of a group compactly. */
@NullMarked
package carousel.service.cpg.internal.members;

import org.jspecify.annotations.NullMarked;
