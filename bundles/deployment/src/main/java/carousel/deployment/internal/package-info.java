/** Extends FileInstall: reads settings files, and reports files in the deploy directory that are not bundles. */
@NullMarked
package carousel.deployment.internal;

import org.jspecify.annotations.NullMarked;
