/** Generated from the proto package dev.quoin.archive.v1: the stubs of the archive service. */
@Export
@NullMarked
package dev.quoin.rpc.grpc.archive;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
