/**
 * A Maven extension that skips the build of unchanged modules. {@code cnf/checks/check-incremental} tests this package.
 */
@NullMarked
package carousel.incremental;

import org.jspecify.annotations.NullMarked;
