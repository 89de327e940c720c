/**
 * A Maven extension that skips the build of unchanged modules. Apache's build cache extension needs Maven 3.9, which
 * Debian 12 lacks. {@code cnf/checks/check-incremental} tests this package.
 */
@NullMarked
package carousel.incremental;

import org.jspecify.annotations.NullMarked;
