/** Runs command lines on Gogo, and adds help, exit statuses and readable errors for all commands. */
@NullMarked
package carousel.shell.internal.interpreter;

import org.jspecify.annotations.NullMarked;
