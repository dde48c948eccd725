package dev.quoin.server.membership;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmRequest.AlarmAction;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;

/**
 * The one list of the entry forms that may be proposed at each cluster version. An entry that an older member does not know
 * crashes that member, again at each start.
 *
 * <p>Membership changes are not listed, because only {@code ConfChange} is ever proposed: etcd servers of all versions crash on
 * {@code ConfChangeV2}.
 */
public final class AllowedEntries {

    private static final int NEVER = Integer.MAX_VALUE;

    private final Membership membership;
    private final CompatibilityLevel level;

    /** @param level this member's level, which a cluster of one uses until its version is decided */
    public AllowedEntries(Membership membership, CompatibilityLevel level) {
        this.membership = membership;
        this.level = level;
    }

    /** Whether a request may be proposed as {@code InternalRaftRequest}. */
    public boolean allows(InternalRaftRequest request) {
        if (isPlain(request)) {
            return true;
        }
        if (!request.getUnknownFields().asMap().isEmpty()) {
            // No version stands for this entry. The member that proposes it has asked the others.
            return RevisionRaise.isEntry(request);
        }
        if (request.hasClusterVersionSet() || request.hasClusterMemberAttrSet()) {
            return allowsMembershipAsV3();
        }
        if (request.hasDowngradeInfoSet() && membership.downgrading()) {
            // Every member has applied the entry that enabled it.
            return true;
        }
        // Members are at most one minor version apart, so none of 3.3 is still to come.
        boolean without33 = request.hasAuthUserAdd() && minor() == 0 && level.atLeast(CompatibilityLevel.V3_5);
        boolean without34 =
                (request.hasAuthUserAdd() || request.hasAuthUserChangePassword()) && allowsPasswordHashAlone();
        int minor = Math.max(minor(), without34 ? 5 : without33 ? 4 : 0);
        return request.getAllFields().keySet().stream().allMatch(field -> since(field, request) <= minor);
    }

    /**
     * Whether an entry may set a password by its hash alone, for which etcd 3.4 would store an empty password. Such a member stops before it
     * reaches the entry: at the cluster version 3.5, or at the v3 request with which a member of level 3.6 has published its attributes.
     */
    public boolean allowsPasswordHashAlone() {
        return minor() >= 5 || (minor() == 0 && allowsMembershipAsV3());
    }

    /** Whether the form of a password's entry depends on a cluster version that is still undecided. */
    public boolean passwordsNeedVersion() {
        return minor() == 0 && level.atLeast(CompatibilityLevel.V3_5) && !allowsPasswordHashAlone();
    }

    /** Whether raw v2 requests may be proposed: etcd 3.6 applies only two of them, and 3.7 panics on all. */
    public boolean allowsV2() {
        return !allowsMembershipAsV3();
    }

    /**
     * Whether member attributes and the cluster version are written as v3 requests, which etcd applies from 3.5 on. From
     * level 3.6 on they are, even while the version is undecided, unless the cluster is known to be at 3.4 or below.
     */
    public boolean allowsMembershipAsV3() {
        VersionState versions = membership.versions();
        int minor = Math.max(versions.minor(), versions.minorAtStart());
        return level.atLeast(CompatibilityLevel.V3_6) ? minor == 0 || minor >= 5 : versions.minor() >= 6;
    }

    private int minor() {
        if (membership.clusterVersion().isEmpty() && membership.members().size() <= 1) {
            return Version.of(level).minor();
        }
        return membership.versions().minor();
    }

    /** A fast path, without reflection, for the frequent requests that every version applies. */
    private static boolean isPlain(InternalRaftRequest request) {
        return (request.hasPut() || request.hasTxn() || request.hasDeleteRange() || request.hasLeaseGrant())
                && request.getUnknownFields().asMap().isEmpty();
    }

    /** The first minor version whose members apply a request with this field. */
    private static int since(FieldDescriptor field, InternalRaftRequest request) {
        return switch (field.getNumber()) {
            case InternalRaftRequest.ID_FIELD_NUMBER,
                    InternalRaftRequest.HEADER_FIELD_NUMBER,
                    InternalRaftRequest.RANGE_FIELD_NUMBER,
                    InternalRaftRequest.PUT_FIELD_NUMBER,
                    InternalRaftRequest.DELETE_RANGE_FIELD_NUMBER,
                    InternalRaftRequest.TXN_FIELD_NUMBER,
                    InternalRaftRequest.COMPACTION_FIELD_NUMBER,
                    InternalRaftRequest.LEASE_GRANT_FIELD_NUMBER,
                    InternalRaftRequest.LEASE_REVOKE_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_ENABLE_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_DISABLE_FIELD_NUMBER,
                    InternalRaftRequest.AUTHENTICATE_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_USER_DELETE_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_USER_GET_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_USER_GRANT_ROLE_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_USER_REVOKE_ROLE_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_USER_LIST_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_ROLE_LIST_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_ROLE_ADD_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_ROLE_DELETE_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_ROLE_GET_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_ROLE_GRANT_PERMISSION_FIELD_NUMBER,
                    InternalRaftRequest.AUTH_ROLE_REVOKE_PERMISSION_FIELD_NUMBER -> 0;
            case InternalRaftRequest.ALARM_FIELD_NUMBER -> since(request.getAlarm());
            // Without the plain password 3.4 stores an empty one, and "" then authenticates.
            case InternalRaftRequest.AUTH_USER_ADD_FIELD_NUMBER -> {
                AuthUserAddRequest add = request.getAuthUserAdd();
                // So does 3.3 for a user without a password.
                yield Math.max(
                        since(add.getPassword(), add.getHashedPassword()),
                        add.getOptions().getNoPassword() ? 4 : 0);
            }
            case InternalRaftRequest.AUTH_USER_CHANGE_PASSWORD_FIELD_NUMBER ->
                since(
                        request.getAuthUserChangePassword().getPassword(),
                        request.getAuthUserChangePassword().getHashedPassword());
            case InternalRaftRequest.LEASE_CHECKPOINT_FIELD_NUMBER -> 4;
            case InternalRaftRequest.AUTH_STATUS_FIELD_NUMBER, InternalRaftRequest.DOWNGRADE_INFO_SET_FIELD_NUMBER -> 5;
            case InternalRaftRequest.DOWNGRADE_VERSION_TEST_FIELD_NUMBER -> 6;
            default -> NEVER;
        };
    }

    /** 3.4 ignores a hash that comes with the password. */
    private static int since(String password, String hashedPassword) {
        return password.isEmpty() && !hashedPassword.isEmpty() ? 5 : 0;
    }

    /** Raising one of two kinds of alarm crashes etcd members, again at each start. */
    private static int since(AlarmRequest request) {
        if (request.getAction() != AlarmAction.ACTIVATE) {
            return 0;
        }
        return switch (request.getAlarm()) {
            // etcd 3.5 cannot apply an unknown alarm type.
            case UNRECOGNIZED -> NEVER;
            // Up to 3.4 this alarm is stored under an empty key if it names no member.
            case NONE -> request.getMemberID() == 0 ? 5 : 0;
            case NOSPACE, CORRUPT -> 0;
        };
    }
}
