/** TLS between peers that authenticate each other with the cluster key. */
@NullMarked
package carousel.tls;

import org.jspecify.annotations.NullMarked;
