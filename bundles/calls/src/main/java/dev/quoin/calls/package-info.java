/** From a client's call to the bundle that serves it, while the member and the bundles come and go. */
@NullMarked
package dev.quoin.calls;

import org.jspecify.annotations.NullMarked;
