/** Asks the registered request filters about a request, each on threads of its own, and holds it while one is absent. */
@NullMarked
package dev.quoin.server.filter;

import org.jspecify.annotations.NullMarked;
