/** Starts members, clusters and the real etcd for the tests of all modules. */
@NullMarked
package dev.quoin.itests.support;

import org.jspecify.annotations.NullMarked;
