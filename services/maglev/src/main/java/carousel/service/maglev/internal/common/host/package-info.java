/** The control plane's access to the operating system: sockets that Java lacks, network settings and programs. */
@NullMarked
package carousel.service.maglev.internal.common.host;

import org.jspecify.annotations.NullMarked;
