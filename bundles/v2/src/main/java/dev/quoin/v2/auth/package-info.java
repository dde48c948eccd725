/** v2 access control: users and roles below {@code /2}, the check of each request, and {@code /v2/auth}. */
@NullMarked
package dev.quoin.v2.auth;

import org.jspecify.annotations.NullMarked;
