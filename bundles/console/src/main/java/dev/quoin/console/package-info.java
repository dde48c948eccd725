/** The web console under {@code /console/}: its files, and the few calls that the JSON gateway does not have. */
@NullMarked
package dev.quoin.console;

import org.jspecify.annotations.NullMarked;
