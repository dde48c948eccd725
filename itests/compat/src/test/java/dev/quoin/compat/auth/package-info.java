/** Authentication and authorization of the built distribution, alone and together with etcd members. */
@NullMarked
package dev.quoin.compat.auth;

import org.jspecify.annotations.NullMarked;
