package dev.quoin.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.V2Reply;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.v3.OpenedServices;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the round trips between members that requests take, in virtual time, and compares them with {@code round-trips.txt}. */
class RoundTripsTest {
    private static final long ROUND_TRIP_MILLIS = 400;
    private static final int CROWD = 100;
    private static final String NOT_MEASURED = "-";

    /** The methods that cannot be repeated at will. They have tests of their own below. */
    private static final List<String> SINGLE = List.of(
            "MemberAdd", "MemberUpdate", "MemberPromote", "MemberRemove", "MoveLeader", "AuthEnable", "AuthDisable");

    private record Row(String method, List<String> counts, String request) {
        static Row parse(String line) {
            String[] cells = line.split("\\|", -1);
            return new Row(
                    cells[0].strip(), List.of((cells[1] + cells[2]).strip().split(" +")), cells[3].strip());
        }
    }

    private final DistantCluster cluster = DistantCluster.start(3, ROUND_TRIP_MILLIS, 1_000);
    private final Machine leader = cluster.leader();
    private final Machine follower = cluster.followers().get(0);
    private long number;

    @Test
    void requestsTakeTheRoundTripsOfTheTable() throws IOException {
        requireCounts(table(false).stream()
                .filter(row -> !row.method().matches("Auth.*|User.*|Role.*"))
                .toList());
    }

    @Test
    @Tag("ci")
    void requestsTakeTheRoundTripsOfTheTableWithAuthentication() throws IOException {
        enableAuthentication();
        requireCounts(table(true));
        assertThat(roundTrips(() -> cluster.call(follower, "AuthDisable", ""))).isEqualTo(4);
    }

    @Test
    void everyMethodIsCounted() throws IOException {
        assertThat(Stream.concat(table(true).stream().map(Row::method), SINGLE.stream()))
                .hasSameElementsAs(
                        OpenedServices.methods(DistantCluster.member(leader).service())
                                .keySet());
    }

    @Test
    void refusedWatchersOfOneStreamShareAReadIndex() {
        enableAuthentication();
        cluster.call(leader, "UserAdd", "name: 'guest' password: 'p'");
        cluster.logIn("guest", "p");
        String create = "create_request { key: 'k' }";

        assertThat(cluster.call(leader, "Watch", create)
                        .response(0, WatchResponse.parser())
                        .getCancelReason())
                .contains("permission denied");
        requireCounts(List.of(Row.parse("Watch | 1 1 2 | 2 2 4 |" + create)));
    }

    @Test
    void aFollowerAcceptsAWatcherAsSoonAsTheLeaderHasAcknowledgedItsPermission() {
        enableAuthentication();
        cluster.call(leader, "UserAdd", "name: 'guest' password: 'p'");
        cluster.logIn("guest", "p");
        GrpcCall<?, ?> stream = cluster.open(follower, "Watch");
        cluster.logIn("root", "p");
        cluster.call(leader, "UserGrantRole", "user: 'guest' role: 'root'");

        stream.send("create_request { key: 'k' }");
        cluster.awaitResponses(stream, 1);

        assertThat(stream.response(0, WatchResponse.parser()).getCanceled()).isFalse();
    }

    @Test
    void aProgressRequestTakesNoRoundTrip() {
        for (Machine machine : cluster.members()) {
            GrpcCall<?, ?> stream = cluster.call(machine, "Watch", "create_request { key: 'k' }");
            cluster.call(leader, "Put", "key: 'other'");
            assertThat(roundTrips(() -> {
                        for (int i = 1; i <= CROWD; i++) {
                            stream.send("progress_request {}");
                            cluster.awaitResponses(stream, 1 + i);
                        }
                    }))
                    .isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 2"})
    void aChangeOfMembershipTakesAsLongAsAWrite(boolean atLeader, long expected) {
        Machine asked = atLeader ? leader : follower;
        Machine spare = cluster.world().machines().get(3);
        String urls = " peerURLs: '" + spare.peerUrl() + "'";
        assertThat(roundTrips(() -> cluster.call(asked, "MemberAdd", "isLearner: true" + urls)))
                .isEqualTo(expected);
        spare.commission(
                cluster.world().machines().stream()
                        .map(machine -> machine.name() + "=" + machine.peerUrl())
                        .collect(Collectors.joining(",")),
                "existing");
        cluster.await("the learner serves", () -> DistantCluster.serves(spare));
        String id = "ID: " + Long.toUnsignedString(DistantCluster.member(spare).id());

        assertThat(roundTrips(() -> cluster.call(asked, "MemberUpdate", id + urls)))
                .isEqualTo(expected);
        assertThat(roundTrips(() -> cluster.call(asked, "MemberPromote", id))).isEqualTo(expected);
        assertThat(roundTrips(() -> cluster.call(asked, "MemberRemove", id))).isEqualTo(expected);
    }

    @Test
    void movingTheLeaderTakesTwoRoundTrips() {
        String target = "targetID: "
                + Long.toUnsignedString(DistantCluster.member(follower).id());
        assertThat(roundTrips(() -> cluster.call(leader, "MoveLeader", target))).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"PUT, false, 1 1 2 2", "GET, true, 1 2 2 4", "GET, false, 0 0 0 0"})
    void v2RequestsTakeAsLongAsThoseOfV3(String method, boolean quorum, String expected) {
        DistantCluster withV2 = DistantCluster.start(3, ROUND_TRIP_MILLIS, 1_000, "3.5");
        Request request = Request.newBuilder()
                .setMethod(method)
                .setPath(method.equals("PUT") ? "/1/k" : "/1")
                .setQuorum(quorum)
                .build();
        List<String> counts = new ArrayList<>();
        for (Machine machine : List.of(withV2.leader(), withV2.followers().get(0))) {
            for (int count : new int[] {1, CROWD}) {
                V2Events reply = new V2Events(new ArrayList<>());
                counts.add(Long.toString(roundTrips(withV2, () -> {
                    for (int i = 0; i < count; i++) {
                        DistantCluster.member(machine).v2().orElseThrow().execute(request, reply);
                    }
                    withV2.await("all are answered", () -> reply.events().size() == count);
                })));
            }
        }
        assertThat(String.join(" ", counts))
                .as("alone and side by side, at the leader and at a follower")
                .isEqualTo(expected);
    }

    private record V2Events(List<V2Event> events) implements V2Reply {
        @Override
        public void done(V2Event event) {
            events.add(event);
        }

        @Override
        public void refused(V2Exception error) {
            throw new AssertionError(error);
        }

        @Override
        public void failed(MemberException failure) {
            throw new AssertionError(failure);
        }
    }

    private void enableAuthentication() {
        cluster.call(leader, "UserAdd", "name: 'root' password: 'p'");
        cluster.call(leader, "UserGrantRole", "user: 'root' role: 'root'");
        assertThat(roundTrips(() -> cluster.call(leader, "AuthEnable", ""))).isEqualTo(1);
        cluster.logIn("root", "p");
    }

    private static List<Row> table(boolean authentication) throws IOException {
        try (InputStream file = requireNonNull(RoundTripsTest.class.getResourceAsStream("/round-trips.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .filter(line -> !line.startsWith(authentication ? "-" : "+"))
                    .map(line -> Row.parse(line.replaceFirst("^[-+]", "")))
                    .toList();
        }
    }

    private void requireCounts(List<Row> rows) {
        assertThat(rows.stream()
                        .map(this::measure)
                        .filter(row -> !rows.contains(row))
                        .toList())
                .as("measured rows that differ from the table")
                .isEmpty();
    }

    private Row measure(Row row) {
        number = 0;
        long revision = DistantCluster.member(leader).revision();
        Supplier<String> requests = () ->
                row.request().replace("$n", Long.toString(++number)).replace("$revision", Long.toString(revision));
        List<String> counts = new ArrayList<>();
        for (Machine machine : List.of(leader, follower)) {
            for (int[] shape : new int[][] {{1, 1}, {1, CROWD}, {CROWD, 1}}) {
                boolean skipped = row.counts().get(counts.size()).equals(NOT_MEASURED);
                counts.add(
                        skipped
                                ? NOT_MEASURED
                                : Long.toString(roundTrips(
                                        () -> exchange(machine, row.method(), requests, shape[0], shape[1]))));
            }
        }
        return new Row(row.method(), counts, row.request());
    }

    /** Sends all requests at once, and waits for a response to each. */
    private void exchange(
            Machine machine, String method, Supplier<String> requests, int callCount, int requestsPerCall) {
        List<GrpcCall<?, ?>> calls = new ArrayList<>();
        for (int i = 0; i < callCount; i++) {
            GrpcCall<?, ?> call = cluster.open(machine, method);
            Stream.generate(requests).limit(requestsPerCall).forEach(call::send);
            calls.add(call);
        }
        calls.forEach(call -> cluster.awaitResponses(call, requestsPerCall));
        calls.forEach(GrpcCall::cancel);
    }

    private long roundTrips(Runnable action) {
        return roundTrips(cluster, action);
    }

    /** Lets the messages of earlier requests arrive first. Rounding removes the time of threads and disks. */
    private static long roundTrips(DistantCluster cluster, Runnable action) {
        cluster.pass(ROUND_TRIP_MILLIS);
        return Math.round((double) cluster.millisOf(action) / ROUND_TRIP_MILLIS);
    }
}
