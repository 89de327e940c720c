/** Dispatches messages to the cluster services and synchronises them after ring changes. */
@NullMarked
package carousel.engine.internal.service;

import org.jspecify.annotations.NullMarked;
