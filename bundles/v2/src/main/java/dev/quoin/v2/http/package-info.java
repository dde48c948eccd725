/** HTTP, forms and JSON as Go's standard library reads and writes them, and the memory budget of requests. */
@NullMarked
package dev.quoin.v2.http;

import org.jspecify.annotations.NullMarked;
