/** The cluster's members and version, kept in the v2 tree and in the database as etcd keeps them, and requests to other members. */
@NullMarked
package dev.quoin.server.membership;

import org.jspecify.annotations.NullMarked;
