/** Code shared by the commands: option parsing, waiting for responses, error messages and exit statuses. */
@NullMarked
package carousel.shell.internal.command;

import org.jspecify.annotations.NullMarked;
