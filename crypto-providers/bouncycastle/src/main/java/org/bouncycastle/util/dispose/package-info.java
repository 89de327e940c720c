/** A replacement for a Bouncy Castle class. */
@NullMarked
package org.bouncycastle.util.dispose;

import org.jspecify.annotations.NullMarked;
