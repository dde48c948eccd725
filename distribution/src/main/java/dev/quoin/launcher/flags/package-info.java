/** Flags, environment variables and configuration files, read and validated as etcd does. */
@NullMarked
package dev.quoin.launcher.flags;

import org.jspecify.annotations.NullMarked;
