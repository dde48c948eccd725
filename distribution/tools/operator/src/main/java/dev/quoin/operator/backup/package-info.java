/** EtcdBackup: takes, verifies, stores and expires snapshots. */
@NullMarked
package dev.quoin.operator.backup;

import org.jspecify.annotations.NullMarked;
