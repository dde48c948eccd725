/** Generated from the proto package dev.quoin.admin.v1: messages of the admin service. */
@Export
@NullMarked
@Version("1.2.0")
package dev.quoin.rpc.admin;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
