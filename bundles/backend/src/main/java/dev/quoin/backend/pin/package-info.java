/** The readers and copies that keep a store's old data on the disk, and the rule that ends them before the disk is full. */
@NullMarked
package dev.quoin.backend.pin;

import org.jspecify.annotations.NullMarked;
