/** {@code --namespace}: confines the proxy's clients to the keys under a prefix. */
@NullMarked
package dev.quoin.proxy.grpc.namespace;

import org.jspecify.annotations.NullMarked;
