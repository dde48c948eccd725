package dev.quoin.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmRequest.AlarmAction;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.server.fixture.FakeMembers;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One row a form: the first cluster version at which it may be proposed. A member that does not know a form ends. */
class AllowedEntriesTest {

    private static final List<String> VERSIONS = List.of("3.0.0", "3.3.0", "3.4.0", "3.5.0", "3.6.0", "3.7.0");

    @ParameterizedTest
    @CsvSource({
        "range,                       3.0.0",
        "put,                         3.0.0",
        "delete_range,                3.0.0",
        "txn,                         3.0.0",
        "compaction,                  3.0.0",
        "lease_grant,                 3.0.0",
        "lease_revoke,                3.0.0",
        "alarm,                       3.0.0",
        "lease_checkpoint,            3.4.0",
        "auth_enable,                 3.0.0",
        "auth_disable,                3.0.0",
        "authenticate,                3.0.0",
        "auth_status,                 3.5.0",
        "auth_user_add,               3.0.0",
        "auth_user_delete,            3.0.0",
        "auth_user_get,               3.0.0",
        "auth_user_change_password,   3.0.0",
        "auth_user_grant_role,        3.0.0",
        "auth_user_revoke_role,       3.0.0",
        "auth_user_list,              3.0.0",
        "auth_role_list,              3.0.0",
        "auth_role_add,               3.0.0",
        "auth_role_delete,            3.0.0",
        "auth_role_get,               3.0.0",
        "auth_role_grant_permission,  3.0.0",
        "auth_role_revoke_permission, 3.0.0",
        "cluster_version_set,         3.6.0",
        "cluster_member_attr_set,     3.6.0",
        "downgrade_info_set,          3.5.0",
        "downgrade_version_test,      3.6.0",
        "v2,                          never",
    })
    void allowsAFormFromItsVersionOn(String field, String since) {
        FieldDescriptor descriptor = InternalRaftRequest.getDescriptor().findFieldByName(field);
        InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
        request.setField(descriptor, request.newBuilderForField(descriptor).build());
        assertAllowed(request.build(), since);
    }

    @Test
    void hasARowForEachForm() throws Exception {
        CsvSource rows = AllowedEntriesTest.class
                .getDeclaredMethod("allowsAFormFromItsVersionOn", String.class, String.class)
                .getAnnotation(CsvSource.class);
        List<String> fields = Arrays.stream(rows.value())
                .map(row -> row.substring(0, row.indexOf(',')))
                .toList();
        assertThat(InternalRaftRequest.getDescriptor().getFields().stream().map(FieldDescriptor::getName))
                .filteredOn(name -> !name.equals("ID") && !name.equals("header"))
                .containsExactlyInAnyOrderElementsOf(fields);
    }

    @Test
    void allowsPasswordsThatOnlyTheirHashIsGivenOfFrom35On() {
        assertAllowed(
                InternalRaftRequest.newBuilder()
                        .setAuthUserAdd(AuthUserAddRequest.newBuilder().setHashedPassword("h"))
                        .build(),
                "3.5.0");
        assertAllowed(
                InternalRaftRequest.newBuilder()
                        .setAuthUserChangePassword(
                                AuthUserChangePasswordRequest.newBuilder().setHashedPassword("h"))
                        .build(),
                "3.5.0");
    }

    @ParameterizedTest
    @CsvSource({"V3_4, 3.0.0, false", "V3_5, 3.0.0, true", "V3_5, 3.3.0, false", "V3_4, 3.4.0, true"})
    void allowsAUserWithoutAPasswordWhereNoMemberCanBeOf33(CompatibilityLevel level, String version, boolean allowed) {
        InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
        request.getAuthUserAddBuilder().getOptionsBuilder().setNoPassword(true);
        assertThat(entries(version, level).allows(request.build())).isEqualTo(allowed);
    }

    /** Members of etcd 3.5 end on it. */
    @Test
    void neverAllowsToRaiseAnAlarmThatNobodyKnows() {
        AlarmRequest.Builder alarm = AlarmRequest.newBuilder().setAlarmValue(9);
        assertAllowed(InternalRaftRequest.newBuilder().setAlarm(alarm).build(), "3.0.0");
        alarm.setAction(AlarmAction.ACTIVATE);
        assertAllowed(InternalRaftRequest.newBuilder().setAlarm(alarm).build(), "never");
    }

    /** Members of etcd 3.4 end on it. */
    @Test
    void allowsToRaiseNoAlarmOfNoMemberFrom35On() {
        AlarmRequest.Builder alarm = AlarmRequest.newBuilder().setAction(AlarmAction.ACTIVATE);
        assertAllowed(InternalRaftRequest.newBuilder().setAlarm(alarm).build(), "3.5.0");
        alarm.setMemberID(7);
        assertAllowed(InternalRaftRequest.newBuilder().setAlarm(alarm).build(), "3.0.0");
    }

    @Test
    void neverAllowsAFieldThatNobodyKnows() {
        UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
                .addField(4711, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        assertAllowed(InternalRaftRequest.newBuilder().setUnknownFields(unknown).build(), "never");
        assertAllowed(
                InternalRaftRequest.newBuilder()
                        .setPut(PutRequest.getDefaultInstance())
                        .setUnknownFields(unknown)
                        .build(),
                "never");
    }

    @ParameterizedTest
    @CsvSource({
        "V3_5, 3.0.0, false",
        "V3_5, 3.5.0, false",
        "V3_6, 3.0.0, true",
        "V3_6, 3.4.0, false",
        "V3_6, 3.5.0, true",
        "V3_7, 3.0.0, true",
        "V3_7, 3.7.0, true"
    })
    void writesMembershipAsV3RequestsFromLevel36On(CompatibilityLevel level, String version, boolean v3) {
        AllowedEntries entries = entries(version, level);
        assertThat(entries.allowsV2()).isEqualTo(!v3);
        assertThat(entries.allowsMembershipAsV3()).isEqualTo(v3);
    }

    @Test
    void allowsNoV2EntryWhileAJoiningMemberReplaysAnOlderVersion() {
        FakeMembers members = new FakeMembers().voters(1, 2);
        members.membership.versions().joins(new Version(3, 7, 0));
        members.version("3.4.0");
        assertThat(new AllowedEntries(members.membership, CompatibilityLevel.V3_7).allowsV2())
                .isFalse();
    }

    private static void assertAllowed(InternalRaftRequest request, String since) {
        List<String> allowed = VERSIONS.stream()
                .filter(version -> entries(version, CompatibilityLevel.V3_5).allows(request))
                .toList();
        int first = VERSIONS.indexOf(since);
        assertThat(allowed).isEqualTo(first < 0 ? List.of() : VERSIONS.subList(first, VERSIONS.size()));
    }

    private static AllowedEntries entries(String version, CompatibilityLevel level) {
        return new AllowedEntries(new FakeMembers().voters(1, 2, 3).version(version).membership, level);
    }
}
