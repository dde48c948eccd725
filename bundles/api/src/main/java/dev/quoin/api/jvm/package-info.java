/** What a member may use of its JVM, which it shares with an application when it is embedded. */
@Version("1.1.0")
@NullMarked
package dev.quoin.api.jvm;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
