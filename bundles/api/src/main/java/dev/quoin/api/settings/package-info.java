/** The result of checking Quoin's configurations. Provided by {@code settings}; used by status and health pages. */
@Export
@NullMarked
package dev.quoin.api.settings;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
