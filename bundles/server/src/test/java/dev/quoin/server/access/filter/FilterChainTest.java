package dev.quoin.server.access.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.quoin.api.deploy.DeploymentGate;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.FilterState.Condition;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.itests.support.CarelessException;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.fixture.FutureReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FilterChainTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final PutRequest PUT = PutRequest.getDefaultInstance();

    private final FilterChain chain = new FilterChain(new ThreadExecutors());
    private final List<Map<String, Object>> registered = new ArrayList<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @AfterEach
    void removeFilters() {
        released.complete(true);
        registered.forEach(chain::remove);
        assertThat(chain.isEmpty()).isTrue();
    }

    @Test
    void asksByRankingOnOtherThreadsUntilOneRefuses() {
        List<String> asked = new CopyOnWriteArrayList<>();
        add(request -> asked.add("low"), Map.of("service.ranking", -1));
        add(
                request -> {
                    throw new MemberException(EtcdError.Code.OUT_OF_RANGE, "no");
                },
                Map.of());
        add(request -> asked.add(Thread.currentThread().getName()), Map.of("service.ranking", 5));

        assertRefused(send("alice", "Put", PUT), EtcdError.Code.OUT_OF_RANGE, "no");
        assertThat(asked).singleElement().asString().startsWith("quoin-filter");
    }

    @Test
    void aFilterThatIsBeingChangedSeesOnlySamplesAndARefusalIsNoFailure() {
        add(
                request -> {
                    if (request.user().equals("alice")) {
                        throw new IllegalStateException("a client's value");
                    }
                    if (!request.isRoot()) {
                        throw new MemberException(EtcdError.Code.INTERNAL, "no");
                    }
                },
                Map.of());
        CallCounter calls = chain.counters().get(0);
        chain.putDeploymentGate(Map.of(DeploymentGate.CHANGING, new String[] {calls.bundle()}));
        var waiting = send("bob", "Put", PUT);

        assertThat(chain.checkSample("Put", PUT, "").join()).isEmpty();
        assertThat(chain.checkSample("Put", PUT, "bob").join()).contains("no");
        assertThat(calls.problem()).isEmpty();
        assertThatThrownBy(chain.checkSample("Put", PUT, "alice")::join).hasMessageContaining("failed");
        assertThat(calls.problem()).contains("IllegalStateException").doesNotContain("a client's value");
        assertThat(calls.requests()).isEqualTo(3);

        chain.putDeploymentGate(Map.of());
        assertRefused(waiting, EtcdError.Code.INTERNAL, "no");
    }

    @Test
    void whatAFilterSawWaitsDuringItsChangeAlsoIfItsSuccessorOverlooksIt() {
        add(request -> {}, Map.of(RequestFilter.METHODS, "Put"));
        String[] bundles = {chain.counters().get(0).bundle()};
        chain.putDeploymentGate(Map.of(DeploymentGate.CHANGING, bundles));
        registered.get(0).put(RequestFilter.METHODS, "Txn");
        chain.put(request -> {}, registered.get(0));

        var waiting = send("bob", "Put", PUT);
        assertThat(chain.checkSample("Put", PUT, "").join()).isEmpty();
        assertThat(waiting).isNotDone();
        assertThat(send("bob", "DeleteRange", DeleteRangeRequest.getDefaultInstance()))
                .isCompletedWithValue("served");

        chain.putDeploymentGate(Map.of());
        assertThat(waiting).succeedsWithin(PATIENCE);
    }

    @Test
    void listsTheDeletionsOfBothBranchesAndOfNestedTransactions() {
        DeleteRangeRequest first = DeleteRangeRequest.getDefaultInstance();
        DeleteRangeRequest second =
                DeleteRangeRequest.newBuilder().setPrevKv(true).build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(first))
                .addFailure(RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder()
                                .addFailure(RequestOp.newBuilder().setRequestDeleteRange(second))))
                .build();

        assertThat(new ClientRequest("Txn", txn, "", true, 0).deletes()).containsExactly(first, second);
        assertThat(new ClientRequest("DeleteRange", second, "", true, 0).deletes())
                .containsExactly(second);
        assertThat(new ClientRequest("Put", PUT, "", true, 0).deletes()).isEmpty();
    }

    @Test
    void aFilterThatThrowsRefusesThatRequestAlone() {
        add(
                request -> {
                    if (request.user().equals("alice")) {
                        throw new NoClassDefFoundError("gone");
                    }
                },
                Map.of());

        assertRefused(send("alice", "Put", PUT), EtcdError.Code.INTERNAL, "failed; see the member's log");
        assertThat(send("bob", "Put", PUT)).succeedsWithin(PATIENCE);
    }

    @Test
    void aFilterWhoseExceptionCannotBePrintedFailsAndDoesNotHang() {
        add(
                request -> {
                    throw CarelessException.raise();
                },
                Map.of());

        assertRefused(send("alice", "Put", PUT), EtcdError.Code.INTERNAL, "failed; see the member's log");
    }

    @Test
    void aFilterThatHangsRefusesWhatRunsAndWhatWaits() {
        add(request -> released.join(), Map.of());

        List<FutureReply<String>> replies = send(FilterRunner.USER_THREADS_MAX + 1, "alice");

        replies.forEach(reply -> assertRefused(reply, EtcdError.Code.UNAVAILABLE, "did not answer in time"));
        assertThat(chain.counters().get(0).failures()).isEqualTo(replies.size());
    }

    @Test
    void aRequestThatWaitsBehindSlowServingIsNoFailureOfTheFilter() {
        add(request -> {}, Map.of());
        for (int i = 0; i < FilterRunner.USER_THREADS_MAX; i++) {
            chain.check(new ClientRequest("Put", PUT, "alice", false, 0), new FutureReply<>(), released::join);
        }

        assertRefused(send("alice", "Put", PUT), EtcdError.Code.UNAVAILABLE, "did not answer in time");
        assertThat(chain.counters().get(0).problem()).isEmpty();
    }

    @Test
    void theBacklogOfHeldRequestsIsNoFailureOfTheFilter() {
        add(request -> LockSupport.parkNanos(Duration.ofMillis(20).toNanos()), Map.of());
        CallCounter calls = chain.counters().get(0);
        chain.putDeploymentGate(Map.of(DeploymentGate.CHANGING, new String[] {calls.bundle()}));
        send(5_000, "alice");
        var last = send("alice", "Put", PUT);
        chain.putDeploymentGate(Map.of());

        assertRefused(last, EtcdError.Code.UNAVAILABLE, "did not answer in time");
        assertThat(calls.problem()).isEmpty();
    }

    @Test
    void aFilterIsHungOnceNoClientHasAThreadLeft() {
        add(request -> released.join(), Map.of());

        send(FilterRunner.USER_THREADS_MAX, "alice");
        await().atMost(PATIENCE).until(() -> condition() == Condition.DEGRADED);
        for (int i = 0; i < FilterRunner.USER_THREADS_MAX; i++) {
            chain.check(new ClientRequest("Put", PUT, "", true, 0), new FutureReply<>(), () -> {});
        }
        await().atMost(PATIENCE).until(() -> condition() == Condition.HUNG);

        released.complete(true);
        await().atMost(PATIENCE).until(() -> condition() == Condition.ACTIVE);
    }

    private Condition condition() {
        return chain.states().get(0).condition();
    }

    @Test
    void aFloodOverflowsOnlyItsSendersQueue() {
        add(
                request -> {
                    if (request.user().equals("flooder")) {
                        released.join();
                    }
                },
                Map.of());

        List<FutureReply<String>> flood =
                send(FilterRunner.USER_WAITING_MAX + FilterRunner.USER_THREADS_MAX + 1, "flooder");

        assertRefused(flood.get(flood.size() - 1), EtcdError.Code.RESOURCE_EXHAUSTED, "too many requests");
        assertThat(send("bob", "Put", PUT)).succeedsWithin(PATIENCE);
    }

    @Test
    void whatWaitedForARemovedFilterGoesOn() {
        Semaphore entered = new Semaphore(0);
        add(
                request -> {
                    entered.release();
                    released.join();
                },
                Map.of());
        send(FilterRunner.USER_THREADS_MAX, "alice");
        entered.acquireUninterruptibly(FilterRunner.USER_THREADS_MAX);
        FutureReply<String> waiting = send("alice", "Put", PUT);
        var unused = waiting.thenRun(() -> released.complete(true));

        chain.remove(registered.get(0));

        assertThat(waiting).isCompletedWithValue("served");
    }

    @Test
    void theClientIsAnsweredIfServingThrows() {
        add(request -> {}, Map.of());
        FutureReply<String> reply = new FutureReply<>();

        chain.check(new ClientRequest("Put", PUT, "", true, 0), reply, () -> {
            throw new IllegalStateException("broken");
        });

        assertRefused(reply, EtcdError.Code.INTERNAL, "request failed");
    }

    @Test
    void propertiesChooseWhatAFilterSees() throws Exception {
        add(
                request -> {
                    throw new MemberException("seen");
                },
                Map.of(
                        RequestFilter.METHODS,
                        new String[] {"Txn", "LeaseKeepAlive"},
                        RequestFilter.SKIP_ESSENTIAL,
                        "true"));
        String delete = "success { request_delete_range {} }";
        String nestedPut = "failure { request_txn { success { request_put {} } } }";

        assertThat(send("", "Put", PUT)).isCompletedWithValue("served");
        assertThat(send("", "LeaseKeepAlive", LeaseKeepAliveRequest.getDefaultInstance()))
                .isCompletedWithValue("served");
        assertThat(send("", "Txn", TextFormat.parse(delete, TxnRequest.class))).isCompletedWithValue("served");
        assertRefused(
                send("", "Txn", TextFormat.parse(delete + nestedPut, TxnRequest.class)),
                EtcdError.Code.UNKNOWN,
                "seen");
        String readAndUnusedDelete = "success { request_range {} } failure { request_delete_range {} }";
        assertRefused(
                send("", "Txn", TextFormat.parse(readAndUnusedDelete, TxnRequest.class)),
                EtcdError.Code.UNKNOWN,
                "seen");
    }

    @Test
    void passwordsAndTheirHashesAreCleared() throws Exception {
        String secrets = "name: 'alice' password: 'secret' hashedPassword: 'hash'";

        for (Class<? extends Message> type : List.of(AuthUserAddRequest.class, AuthUserChangePasswordRequest.class)) {
            String method = type.getSimpleName().replaceAll("^Auth|Request$", "");
            ClientRequest request = new ClientRequest(method, TextFormat.parse(secrets, type), "root", true, 0);
            assertThat(request.message()).isEqualTo(TextFormat.parse("name: 'alice'", type));
        }
    }

    private void add(RequestFilter filter, Map<String, Object> properties) {
        Map<String, Object> all = new HashMap<>(properties);
        all.put("service.id", (long) registered.size());
        all.put("service.bundleid", (long) registered.size());
        registered.add(all);
        chain.put(filter, all);
    }

    private List<FutureReply<String>> send(int count, String user) {
        return IntStream.range(0, count).mapToObj(i -> send(user, "Put", PUT)).toList();
    }

    private FutureReply<String> send(String user, String method, Message message) {
        FutureReply<String> reply = new FutureReply<>();
        chain.check(new ClientRequest(method, message, user, false, 0), reply, () -> reply.done("served"));
        return reply;
    }

    private static void assertRefused(FutureReply<String> reply, EtcdError.Code code, String text) {
        assertThat(reply)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingCause()
                .withMessageContaining(text)
                .isInstanceOfSatisfying(
                        MemberException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(code));
    }
}
