/** The state of hosts and links: heartbeats, link selection and path MTU discovery. */
@NullMarked
package carousel.knet.internal.link;

import org.jspecify.annotations.NullMarked;
