/** Call options that identify the caller on the in-process channel. */
@Export
@NullMarked
package dev.quoin.rpc.grpc.caller;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
