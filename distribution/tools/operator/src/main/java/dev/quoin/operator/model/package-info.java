/** The EtcdCluster resource. */
@NullMarked
package dev.quoin.operator.model;

import org.jspecify.annotations.NullMarked;
