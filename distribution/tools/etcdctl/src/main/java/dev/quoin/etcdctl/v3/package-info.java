/** The commands of the v3 API. */
@NullMarked
package dev.quoin.etcdctl.v3;

import org.jspecify.annotations.NullMarked;
