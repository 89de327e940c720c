/** The operations with which an operator inspects and repairs a group of coordinators. */
@Export
@NullMarked
@Version("1.1.0")
package carousel.blocks.admin;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
