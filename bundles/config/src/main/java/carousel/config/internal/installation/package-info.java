/** The part of {@code carousel check} that looks at an installation: its bundles and its settings files. */
@NullMarked
package carousel.config.internal.installation;

import org.jspecify.annotations.NullMarked;
