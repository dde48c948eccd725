/**
 * This package asks the registered authenticators about credentials, and remembers the logins that they have accepted.
 */
@NullMarked
package dev.quoin.server.access.login;

import org.jspecify.annotations.NullMarked;
