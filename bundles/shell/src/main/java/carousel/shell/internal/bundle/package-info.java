/** The commands that list, diagnose and change bundles and their components. */
@NullMarked
package carousel.shell.internal.bundle;

import org.jspecify.annotations.NullMarked;
