/** EtcdRestore: replaces the members of an EtcdCluster by one that starts from a backup. */
@NullMarked
package dev.quoin.operator.restore;

import org.jspecify.annotations.NullMarked;
