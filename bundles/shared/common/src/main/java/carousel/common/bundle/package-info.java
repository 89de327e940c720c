/** Access to the files in a class's own bundle. */
@NullMarked
package carousel.common.bundle;

import org.jspecify.annotations.NullMarked;
