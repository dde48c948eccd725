/** {@code bin/etcdctl}: chooses the API version and runs one command. */
@NullMarked
package dev.quoin.etcdctl;

import org.jspecify.annotations.NullMarked;
