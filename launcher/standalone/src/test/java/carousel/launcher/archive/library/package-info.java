/** A package that one test bundle exports and another imports. */
@NullMarked
package carousel.launcher.archive.library;

import org.jspecify.annotations.NullMarked;
