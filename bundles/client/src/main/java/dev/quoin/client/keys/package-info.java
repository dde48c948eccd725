/** Key ranges and namespaces. */
@NullMarked
package dev.quoin.client.keys;

import org.jspecify.annotations.NullMarked;
