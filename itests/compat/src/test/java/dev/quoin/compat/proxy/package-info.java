/** The proxies and discovery, as processes of the built distribution beside those of etcd. */
@NullMarked
package dev.quoin.compat.proxy;

import org.jspecify.annotations.NullMarked;
