/** Generated from the proto package dev.quoin.admin.v1: messages of the admin service. */
@Export
@NullMarked
package dev.quoin.rpc.admin;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
