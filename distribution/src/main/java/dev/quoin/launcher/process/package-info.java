/** The server process: the framework's life cycle, signals, exit codes and systemd. */
@NullMarked
package dev.quoin.launcher.process;

import org.jspecify.annotations.NullMarked;
