/** This package takes, sends, receives and installs snapshots and checkpoints. */
@NullMarked
package dev.quoin.server.snapshot;

import org.jspecify.annotations.NullMarked;
