/** The result of checking Quoin's configurations. Provided by {@code settings}; used by status and health pages. */
@NullMarked
package dev.quoin.api.settings;

import org.jspecify.annotations.NullMarked;
