/** The option parser, help format and exit statuses that the shell commands of all bundles share. */
@NullMarked
package carousel.text.command;

import org.jspecify.annotations.NullMarked;
