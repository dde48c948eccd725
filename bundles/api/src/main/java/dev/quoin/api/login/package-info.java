/**
 * Who a client is logged in as, and the end of its login.
 *
 * <p>Implemented by {@code server}, and called by {@code console}. Plugins do not need this package.
 */
@NullMarked
package dev.quoin.api.login;

import org.jspecify.annotations.NullMarked;
