/** Keeps the Spring Boot starter 1.4 working with this client. It is not exported, and no other code may use it. */
@NullMarked
package dev.quoin.gocompat.errors;

import org.jspecify.annotations.NullMarked;
