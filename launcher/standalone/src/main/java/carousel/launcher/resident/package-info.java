/**
 * Keeps the node's code in memory, so that a disk that stops responding does not stop the event loop. The rules are in
 * launcher/standalone/spec/host-failures.md.
 */
@NullMarked
package carousel.launcher.resident;

import org.jspecify.annotations.NullMarked;
