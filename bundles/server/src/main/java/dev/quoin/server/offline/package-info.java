/**
 * What the tools do with a member's data outside a member, by the member's own rules. They have this bundle on their class path, and
 * use no other package of it.
 */
@NullMarked
package dev.quoin.server.offline;

import org.jspecify.annotations.NullMarked;
