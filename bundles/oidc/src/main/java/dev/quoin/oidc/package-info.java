/** An authenticator for the JWTs of OpenID Connect issuers. */
@NullMarked
package dev.quoin.oidc;

import org.jspecify.annotations.NullMarked;
