/** Makes the balancers run the section of corosync.conf, with the run-time changes that persist. */
@NullMarked
package carousel.service.maglev.internal.common.file;

import org.jspecify.annotations.NullMarked;
