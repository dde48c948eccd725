/** Makes a member follow its cluster's signed deployment. */
@NullMarked
package dev.quoin.deploy;

import org.jspecify.annotations.NullMarked;
