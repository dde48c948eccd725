/**
 * Adapts the shaded transport to the application's gRPC API, of which it uses nothing internal. In this package the imported gRPC types
 * are the shaded ones, and the application's are written in full. Only a class path with the shaded transport loads these classes.
 */
@NullMarked
package dev.quoin.client.shaded;

import org.jspecify.annotations.NullMarked;
