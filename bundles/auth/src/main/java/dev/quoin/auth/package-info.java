/**
 * Users, roles, permissions and tokens, stored in etcd's three auth buckets.
 *
 * <p>{@code auth} holds {@code authEnabled} (one byte) and {@code authRevision} (64 bits, big-endian; absent means 1).
 * {@code authUsers} and {@code authRoles} hold {@code authpb.User} and {@code authpb.Role} messages by name.
 */
@NullMarked
package dev.quoin.auth;

import org.jspecify.annotations.NullMarked;
