/** The commands of the v2 API, for {@code ETCDCTL_API=2}. */
@NullMarked
package dev.quoin.etcdctl.v2;

import org.jspecify.annotations.NullMarked;
