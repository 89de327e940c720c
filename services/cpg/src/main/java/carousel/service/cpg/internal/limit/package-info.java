/** The state and the messages with which the nodes keep a process group within Corosync's limit of members. */
@NullMarked
package carousel.service.cpg.internal.limit;

import org.jspecify.annotations.NullMarked;
