/** Tests the embedded library's jars on the class paths and module paths of an application. */
@NullMarked
package carousel.itest.packaging;

import org.jspecify.annotations.NullMarked;
