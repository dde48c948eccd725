package dev.quoin.server.access.policy;

import dev.quoin.api.server.MemberException;

/** What a request needs from its caller while authentication is enabled. */
@FunctionalInterface
public interface Requirement {
    /** Permits anonymous callers too; only an invalid token is refused. */
    Requirement NOTHING = access -> {};

    /** Needs credentials. */
    Requirement USER = Access::authenticated;

    /** Needs the root role. */
    Requirement ROOT = Access::root;

    /** Needs the root role, or the role {@code quoin-archiver} and permission to read all keys. */
    Requirement BACKUP = Access::backUp;

    /** Throws etcd's error if the caller lacks the permission. */
    void check(Access access) throws MemberException;
}
