/** Extends FileInstall: deploys jars safely, reads settings files, and reports deployed files that are not bundles. */
@NullMarked
package carousel.deployment.internal;

import org.jspecify.annotations.NullMarked;
