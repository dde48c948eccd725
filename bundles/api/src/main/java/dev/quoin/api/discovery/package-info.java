/** How a new member finds its cluster, and a proxy its endpoints: by a discovery service or by DNS SRV records. */
@Export
@NullMarked
@Version("1.0.0")
package dev.quoin.api.discovery;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
