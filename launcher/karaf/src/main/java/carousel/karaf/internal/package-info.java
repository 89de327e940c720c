/** Provides the launcher's services to a node that runs in Apache Karaf. */
@NullMarked
package carousel.karaf.internal;

import org.jspecify.annotations.NullMarked;
