/** Generated from the proto package dev.quoin.archive.v1: messages of continuous backup. */
@Export
@NullMarked
@Version("1.0.0")
package dev.quoin.rpc.archive;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
