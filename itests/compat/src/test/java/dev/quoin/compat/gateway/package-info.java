/** The JSON gateway, locks, profiles and traces of the built distribution. */
@NullMarked
package dev.quoin.compat.gateway;

import org.jspecify.annotations.NullMarked;
