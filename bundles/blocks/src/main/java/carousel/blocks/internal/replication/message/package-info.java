/** The messages between replicas and their released encodings, including those of release 0.2.0. */
@NullMarked
package carousel.blocks.internal.replication.message;

import org.jspecify.annotations.NullMarked;
