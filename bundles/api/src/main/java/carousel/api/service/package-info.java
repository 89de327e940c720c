/**
 * The interfaces for cluster services, which run inside the node, receive messages by service id and synchronise their
 * state after ring changes.
 */
@Export
@NullMarked
@Version("1.5.0")
package carousel.api.service;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
