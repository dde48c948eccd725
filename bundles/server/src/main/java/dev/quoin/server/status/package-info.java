/** Reports what this member runs, and compares it with the other members. Nothing here affects whether it serves. */
@NullMarked
package dev.quoin.server.status;

import org.jspecify.annotations.NullMarked;
