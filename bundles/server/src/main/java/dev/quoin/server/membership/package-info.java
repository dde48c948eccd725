/**
 * This package keeps the cluster's members and version in the v2 tree and in the database, as etcd does. It also asks
 * other members for their versions and conditions.
 */
@NullMarked
package dev.quoin.server.membership;

import org.jspecify.annotations.NullMarked;
