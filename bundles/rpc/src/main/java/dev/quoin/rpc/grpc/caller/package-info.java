/** Call options that identify the caller on the in-process channel. */
@Export
@NullMarked
@Version("1.0.0")
package dev.quoin.rpc.grpc.caller;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
