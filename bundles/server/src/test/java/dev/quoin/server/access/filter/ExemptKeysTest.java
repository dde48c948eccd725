package dev.quoin.server.access.filter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleDeleteRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExemptKeysTest {
    private static final Map<String, Object> CONFIG =
            Map.of("service.id", 1L, ExemptKeys.KEYS, new String[] {"/c/guard"});

    private final ExemptKeys exempt = new ExemptKeys();

    @BeforeEach
    void announce() {
        exempt.put(CONFIG);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key: '_quoin/deploy/a'",
                "key: '_quoin/deploy/' range_end: '_quoin/deploy0'",
                "key: '_quoin/filters/a'",
                "key: '/c/guard'",
                "key: '/c/guard~one'",
                "key: '/c/guard|' range_end: '/c/guard}'"
            })
    void rootReadsAndRepairsTheseWithoutFilters(String range) throws Exception {
        assertThat(requests(range)).allMatch(request -> exempt.cover(request, true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "key: '_quoin/deploy'",
                "key: '_quoin/deploy0'",
                "key: '_quoin/deploy/' range_end: '\\0'",
                "key: '_quoin/deploy/' range_end: '_quoin/deploy0\\0'",
                "key: '_quoin/deploy/' range_end: '_quoin/filters0'",
                "key: '/c/' range_end: '/c0'",
                "key: '/c/guard.other'",
                "key: '/c/guard\\0'",
                "key: '/c/guard' range_end: '/c/guard~z'"
            })
    void aRequestThatReachesAnotherKeyIsFiltered(String range) throws Exception {
        assertThat(requests(range)).noneMatch(request -> exempt.cover(request, true));
    }

    @Test
    void otherUsersOnlyReadTheConfigurationsOfFilters() throws Exception {
        assertThat(requests("key: '_quoin/deploy/a'")).noneMatch(request -> exempt.cover(request, false));
        assertThat(requests("key: '/c/guard'"))
                .filteredOn(request -> exempt.cover(request, false))
                .singleElement()
                .isInstanceOf(RangeRequest.class);

        exempt.remove(CONFIG);
        assertThat(requests("key: '/c/guard'")).noneMatch(request -> exempt.cover(request, true));
    }

    @Test
    void rootsOtherPutsAndAnEmptyTransactionAreFiltered() throws Exception {
        assertThat(exempt.cover(TextFormat.parse("key: '/c/guard'", PutRequest.class), true))
                .isTrue();
        assertThat(exempt.cover(TextFormat.parse("key: '/c/other'", PutRequest.class), true))
                .isFalse();
        assertThat(exempt.cover(TxnRequest.getDefaultInstance(), true)).isFalse();
    }

    @Test
    void onlyRootsRequestsForTheRoleOfTheSettingsBypassTheFilters() {
        assertThat(roleRequests(RequestFilter.SETTINGS_ROLE))
                .allMatch(request -> exempt.cover(request, true))
                .noneMatch(request -> exempt.cover(request, false));
        assertThat(roleRequests("other")).noneMatch(request -> exempt.cover(request, true));
    }

    private static List<Message> roleRequests(String role) {
        return List.of(
                AuthRoleGetRequest.newBuilder().setRole(role).build(),
                AuthRoleAddRequest.newBuilder().setName(role).build(),
                AuthRoleDeleteRequest.newBuilder().setRole(role).build());
    }

    private static List<Message> requests(String range) throws Exception {
        String put = "success { request_put { key: '_quoin/deploy/a' } } ";
        return List.of(
                TextFormat.parse(range, RangeRequest.class),
                TextFormat.parse(range, DeleteRangeRequest.class),
                TextFormat.parse(range, WatchCreateRequest.class),
                TextFormat.parse(put + "compare { " + range + " }", TxnRequest.class),
                TextFormat.parse(
                        put + "failure { request_txn { success { request_range { " + range + " } } } }",
                        TxnRequest.class));
    }
}
