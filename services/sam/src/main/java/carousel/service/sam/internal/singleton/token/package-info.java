/** Issues and stores the fencing tokens. */
@NullMarked
package carousel.service.sam.internal.singleton.token;

import org.jspecify.annotations.NullMarked;
