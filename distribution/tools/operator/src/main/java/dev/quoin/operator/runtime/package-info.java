/** What all reconcilers use: scope, events, metrics and connections to etcd. */
@NullMarked
package dev.quoin.operator.runtime;

import org.jspecify.annotations.NullMarked;
