/** Compares two versions of corosync.conf, and describes their differences without secrets. */
@NullMarked
package carousel.cluster.internal.preview;

import org.jspecify.annotations.NullMarked;
