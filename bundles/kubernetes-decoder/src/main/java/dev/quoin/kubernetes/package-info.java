/** Decodes what the Kubernetes API server stores in etcd. */
@NullMarked
package dev.quoin.kubernetes;

import org.jspecify.annotations.NullMarked;
