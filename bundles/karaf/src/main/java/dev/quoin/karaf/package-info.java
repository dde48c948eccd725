/** Keeps one release of Quoin installed in Apache Karaf, with the features that the user chose. */
@NullMarked
package dev.quoin.karaf;

import org.jspecify.annotations.NullMarked;
