/** The v2 API of the built distribution, beside the real etcd. */
@NullMarked
package dev.quoin.compat.v2;

import org.jspecify.annotations.NullMarked;
