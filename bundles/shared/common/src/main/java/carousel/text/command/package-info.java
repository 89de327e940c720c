/** The option parser, help format and exit statuses that the shell commands of all bundles share. */
@Export(attribute = "x-internal:=true")
@NullMarked
@Version("0.9.0")
package carousel.text.command;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
