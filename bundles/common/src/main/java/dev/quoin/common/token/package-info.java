/** Files that hold a bearer token. */
@NullMarked
package dev.quoin.common.token;

import org.jspecify.annotations.NullMarked;
