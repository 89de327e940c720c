/** A replacement for a Bouncy Castle class, and code that needs package-private access to the library. */
@NullMarked
package org.bouncycastle.crypto;

import org.jspecify.annotations.NullMarked;
