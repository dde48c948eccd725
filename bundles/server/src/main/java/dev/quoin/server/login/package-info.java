/** Logins that an authenticator has accepted: asking the authenticators, and remembering their answers. */
@NullMarked
package dev.quoin.server.login;

import org.jspecify.annotations.NullMarked;
