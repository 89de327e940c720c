/** Replaces bundles for the directory deploy, the shell and the cluster-wide deployment. */
@NullMarked
package carousel.replacement;

import org.jspecify.annotations.NullMarked;
