/** Predicts from a host's files and accounts whether a program or a systemd service could start there. */
@NullMarked
package carousel.service.sam.internal.application.requirement;

import org.jspecify.annotations.NullMarked;
