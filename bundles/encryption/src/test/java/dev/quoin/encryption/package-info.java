@NullMarked
package dev.quoin.encryption;

import org.jspecify.annotations.NullMarked;
