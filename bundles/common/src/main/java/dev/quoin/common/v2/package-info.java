/** The error codes of etcd's v2 API. */
@NullMarked
package dev.quoin.common.v2;

import org.jspecify.annotations.NullMarked;
