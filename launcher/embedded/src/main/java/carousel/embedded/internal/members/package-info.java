/** The member list of embedded nodes, as launcher/embedded/spec/embedded-member-list.md specifies it. Not API. */
@NullMarked
package carousel.embedded.internal.members;

import org.jspecify.annotations.NullMarked;
