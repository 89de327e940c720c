/**
 * Cluster-wide bundle deployment, commands and configuration. An {@code Initiator} sends requests to the nodes that
 * have the administration key. On each, a {@code CatalogueReplica} executes them and keeps the node in the state that the
 * {@code Catalogue} describes.
 */
@NullMarked
package carousel.administration.internal;

import org.jspecify.annotations.NullMarked;
