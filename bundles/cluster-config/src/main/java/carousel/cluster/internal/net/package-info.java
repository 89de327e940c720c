/** The TLS connections between members, and the tokens and messages with which a new node joins. */
@NullMarked
package carousel.cluster.internal.net;

import org.jspecify.annotations.NullMarked;
