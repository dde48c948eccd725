/**
 * The etcd versions that Quoin announces. This package is not exported: the compiler inlines its constants into the
 * classes that use them, some of which run without this bundle.
 */
@NullMarked
package dev.quoin.api.release;

import org.jspecify.annotations.NullMarked;
