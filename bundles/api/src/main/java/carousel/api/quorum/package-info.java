/** Quorum and votes: whether this node's partition may provide service (votequorum(5), services reference 3 and 4). */
@Export
@NullMarked
@Version("1.4.0")
package carousel.api.quorum;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
