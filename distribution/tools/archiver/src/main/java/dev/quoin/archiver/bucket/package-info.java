/** Object stores, through their vendors' SDKs. */
@NullMarked
package dev.quoin.archiver.bucket;

import org.jspecify.annotations.NullMarked;
