/** This package serves the Auth service, which logs users in and manages users and roles. */
@NullMarked
package dev.quoin.server.service.auth;

import org.jspecify.annotations.NullMarked;
