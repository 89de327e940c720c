/** Issues and stores the fencing tokens, and writes the files that applications read. */
@NullMarked
package carousel.service.sam.internal.storage;

import org.jspecify.annotations.NullMarked;
