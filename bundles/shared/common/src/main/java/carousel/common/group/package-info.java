/** Keeps a service in its process group when the cpg service ends a session. */
@NullMarked
package carousel.common.group;

import org.jspecify.annotations.NullMarked;
