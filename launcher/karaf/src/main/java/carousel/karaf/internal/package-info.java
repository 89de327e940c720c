/** What a node needs of its launcher, in Apache Karaf. */
@NullMarked
package carousel.karaf.internal;

import org.jspecify.annotations.NullMarked;
