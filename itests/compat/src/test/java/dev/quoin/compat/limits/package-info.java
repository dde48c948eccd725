/** The limits of users and prefixes, on the built distribution. */
@NullMarked
package dev.quoin.compat.limits;

import org.jspecify.annotations.NullMarked;
