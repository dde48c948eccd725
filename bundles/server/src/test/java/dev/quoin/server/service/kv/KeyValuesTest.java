package dev.quoin.server.service.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Pieces;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.itests.support.CarelessException;
import dev.quoin.rpc.etcdserverpb.AlarmRequest.AlarmAction;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.RecordedReply;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.NoSpaceAlarm;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.QuotaCheck;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.read.Listing;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a member answers to writes when the quota is exhausted, and to reads then. */
class KeyValuesTest {

    private static final long QUOTA_BYTES = 10_000;
    /** A key of one byte, no value: 256 bytes of overhead and the key, by etcd's estimate. */
    private static final long COST_BYTES = 257;

    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    private final ManualClock clock = new ManualClock();
    private final RecordingMeters meters = new RecordingMeters();
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final Workers workers = new Workers(new ThreadExecutors());
    private final AppliedIndex applied = new AppliedIndex(0);
    private boolean learner;
    private final Guard guard = new Guard(() -> learner, CompatibilityLevel.V3_4);
    private volatile KeyValueState state;
    private Proposals proposals;
    private ReadIndexes reads;
    private Throwable readFailure;
    private KeyValues keyValues;

    @BeforeEach
    void build() throws IOException {
        state = new KeyValueState(clock);
        Headers headers = new Headers(3, ScriptedLoop.ID, () -> 2);
        RequestIds ids = new RequestIds(ScriptedLoop.ID, 0);
        proposals = new Proposing(scripted, new FakeMembers().membership, clock, meters).proposals;
        reads = new ReadIndexes(scripted.loop, applied, ids, clock, 7_000, meters);
        keyValues = new KeyValues(
                () -> {
                    if (readFailure != null) {
                        throw CarelessException.undeclared(readFailure);
                    }
                    return state.keyValues;
                },
                applied,
                proposals,
                reads,
                guard,
                headers,
                new TxnApplier(() -> state.keyValues, headers, () -> false),
                new QuotaCheck(
                        new Quota(QUOTA_BYTES, () -> false, state.store::sizeOnDisk),
                        new NoSpaceAlarm(
                                ScriptedLoop.ID,
                                new Alarms(() -> false),
                                proposals,
                                new FakeMembers().voters(1).conditions(new FakePeers()))),
                workers,
                new SlowRequests(clock, meters, 100));
    }

    @AfterEach
    void close() throws IOException {
        workers.close();
        scripted.close();
        state.close();
    }

    @Test
    void proposesAPutThatJustFits() throws Exception {
        state.store.pretendSize(QUOTA_BYTES - COST_BYTES - 1);
        put();
        assertThat(scripted.proposed().get(0).getPut()).isEqualTo(PUT);
    }

    @Test
    void raisesTheAlarmInsteadOfProposingAPutThatDoesNotFitAndAnswersOnceItIsRaised() throws Exception {
        state.store.pretendSize(QUOTA_BYTES - COST_BYTES);
        RecordedReply<PutResponse> answer = put();
        List<InternalRaftRequest> proposed = scripted.proposed();
        assertThat(proposed).hasSize(1);
        assertThat(proposed.get(0).getAlarm().getAction()).isEqualTo(AlarmAction.ACTIVATE);
        assertThat(proposed.get(0).getAlarm().getAlarm()).isEqualTo(AlarmType.NOSPACE);
        assertThat(proposed.get(0).getAlarm().getMemberID()).isEqualTo(ScriptedLoop.ID);
        assertThat(answer.answered()).isFalse();
        proposals.answer(proposed.get(0).getHeader().getID(), Outcome.NOTHING);
        assertThat(answer.failure()).isEqualTo(EtcdError.NO_SPACE.text());
    }

    @Test
    void judgesATransactionByTheDearerOfItsBranches() throws Exception {
        state.store.pretendSize(QUOTA_BYTES - COST_BYTES);
        RecordedReply<TxnResponse> answer = new RecordedReply<>();
        RequestOp.Builder delete = RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(PUT.getKey()));
        TxnRequest deleting = TxnRequest.newBuilder().addSuccess(delete).build();
        keyValues.txn(Caller.ANONYMOUS, deleting, answer);
        assertThat(scripted.proposed().get(0).hasTxn()).isTrue();
        TxnRequest putting = deleting.toBuilder()
                .addFailure(RequestOp.newBuilder().setRequestPut(PUT))
                .build();
        keyValues.txn(Caller.ANONYMOUS, putting, answer);
        assertThat(scripted.proposed().get(1).hasAlarm()).isTrue();
    }

    @Test
    void deletesWhateverTheQuota() throws Exception {
        state.store.pretendSize(2 * QUOTA_BYTES);
        keyValues.deleteRange(
                Caller.ANONYMOUS,
                DeleteRangeRequest.newBuilder().setKey(PUT.getKey()).build(),
                new RecordedReply<DeleteRangeResponse>());
        assertThat(scripted.proposed().get(0).hasDeleteRange()).isTrue();
    }

    @Test
    void refusesBeforeItProposesATransactionThatReadsTheFuture() throws Exception {
        RecordedReply<TxnResponse> answer = new RecordedReply<>();
        RangeRequest future =
                RangeRequest.newBuilder().setKey(PUT.getKey()).setRevision(99).build();
        TxnRequest request = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                .addSuccess(RequestOp.newBuilder().setRequestRange(future))
                .build();
        keyValues.txn(Caller.ANONYMOUS, request, answer);
        assertThat(answer.failure()).isEqualTo(EtcdError.FUTURE_REVISION.text());
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void anAppliedWriteWhoseResponseCannotBeReadIsNotAnsweredAsRefused() throws Exception {
        RecordedReply<PutResponse> answer = put();
        Listing previous =
                Listing.of(state.keyValues.openRange(PUT.getKey(), null, 0), PutResponse.getDefaultInstance());
        workers.close();
        proposals.answer(
                scripted.proposed().get(0).getHeader().getID(), new Outcome(null, null, null, false, previous));
        assertThat(answer.code()).isEqualTo(EtcdError.Code.UNKNOWN);
        assertThat(answer.failure()).startsWith("etcdserver: the write was applied");
    }

    @Test
    void onlyATransactionOfFewSingleKeysIsReadWithoutTheReaders() throws Exception {
        state.put("k", "v");
        workers.close();
        RangeRequest.Builder key =
                RangeRequest.newBuilder().setKey(PUT.getKey()).setSerializable(true);
        RequestOp get = RequestOp.newBuilder().setRequestRange(key).build();
        TxnRequest few = TxnRequest.newBuilder().addSuccess(get).addSuccess(get).build();
        FutureReply<TxnResponse> answer = new FutureReply<>();
        keyValues.txn(Caller.ANONYMOUS, few, answer);
        assertThat(answer.join().getResponses(1).getResponseRange().getCount()).isOne();

        ByteString end = ByteString.copyFromUtf8("z");
        for (TxnRequest.Builder many : List.of(
                few.toBuilder().addAllSuccess(Collections.nCopies(15, get)),
                few.toBuilder().addFailure(RequestOp.newBuilder().setRequestRange(key.setRangeEnd(end))),
                few.toBuilder()
                        .addCompare(Compare.newBuilder().setKey(PUT.getKey()).setRangeEnd(end)))) {
            RecordedReply<TxnResponse> refused = new RecordedReply<>();
            keyValues.txn(Caller.ANONYMOUS, many.build(), refused);
            assertThat(refused.failure()).isEqualTo(EtcdError.STOPPED.text());
        }
    }

    @Test
    void streamsARangeInTheOrderOfItsSortTarget() throws Exception {
        state.put("a", "2");
        state.put("b", "1");
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("c"))
                .setSortTarget(RangeRequest.SortTarget.VALUE)
                .setSerializable(true)
                .build();
        FutureReply<Pieces<RangeStreamResponse>> answer = new FutureReply<>();
        keyValues.rangeStream(request, answer);
        FutureReply<RangeStreamResponse> chunk = new FutureReply<>();
        try (Pieces<RangeStreamResponse> chunks = answer.join()) {
            chunks.next(chunk);
            assertThat(chunk.join().getRangeResponse().getKvsList())
                    .map(pair -> pair.getKey().toStringUtf8())
                    .containsExactly("b", "a");
        }
    }

    @Test
    void readsOneKeyOnTheCallersThreadAndAsksNobodyWhereItMayBeStale() throws Exception {
        state.put("k", "v");
        RecordedReply<RangeResponse> answer = new RecordedReply<>();
        keyValues.range(
                RangeRequest.newBuilder()
                        .setKey(PUT.getKey())
                        .setSerializable(true)
                        .build(),
                answer);
        assertThat(answer.answered()).isTrue();
        scripted.settle();
        assertThat(scripted.raft.readContexts).isEmpty();
    }

    @Test
    void serializableReadsWaitForTheIndexOfASnapshot() throws Exception {
        state.keyValues.releaseIndex();
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(PUT.getKey())
                .setSerializable(true)
                .build();
        FutureReply<RangeResponse> range = new FutureReply<>();
        keyValues.range(request, range);
        FutureReply<TxnResponse> txn = new FutureReply<>();
        keyValues.txn(
                Caller.ANONYMOUS,
                TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestRange(request))
                        .build(),
                txn);
        FutureReply<Pieces<RangeStreamResponse>> stream = new FutureReply<>();
        keyValues.rangeStream(request, stream);
        FutureReply<RangeStreamResponse> chunk = new FutureReply<>();
        stream.join().next(chunk);

        KeyValueState installed = new KeyValueState(clock);
        installed.put("k", "v");
        state.close();
        state = installed;
        applied.reached(9);
        assertThat(range.join().getCount()).isOne();
        assertThat(txn.join().getResponsesCount()).isOne();
        assertThat(chunk.join().getRangeResponse().getCount()).isOne();

        state.keyValues.releaseIndex();
        RecordedReply<RangeResponse> abandoned = new RecordedReply<>();
        keyValues.range(request, abandoned);
        assertThat(abandoned.answered()).isFalse();
        applied.close();
        assertThat(abandoned.failure()).isEqualTo(EtcdError.STOPPED.text());
    }

    @ParameterizedTest
    @ValueSource(classes = {NoClassDefFoundError.class, IllegalStateException.class, IOException.class})
    void aReadThatThrowsFailsAndSparesTheThreadThatConfirmsIt(Class<? extends Throwable> type) throws Exception {
        readFailure = type.getConstructor().newInstance();
        RecordedReply<RangeResponse> answer = new RecordedReply<>();
        keyValues.range(RangeRequest.newBuilder().setKey(PUT.getKey()).build(), answer);
        scripted.settle();
        reads.confirmed(new ReadState(0, scripted.raft.readContexts.get(0)));
        assertThat(answer.failure()).contains("request failed; see the member's log");
    }

    @Test
    void refusesEverythingOnceTheMemberStops() throws Exception {
        guard.stop();
        assertThat(put().failure()).isEqualTo(EtcdError.STOPPED.text());
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void aFencedMemberNeitherReadsNorCompacts() throws Exception {
        guard.fence();
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(PUT.getKey())
                .setSerializable(true)
                .build();
        RecordedReply<RangeResponse> range = new RecordedReply<>();
        keyValues.range(request, range);
        RecordedReply<Pieces<RangeStreamResponse>> stream = new RecordedReply<>();
        keyValues.rangeStream(request, stream);
        RecordedReply<CompactionResponse> compaction = new RecordedReply<>();
        keyValues.compact(Caller.ANONYMOUS, CompactionRequest.getDefaultInstance(), compaction);
        assertThat(List.of(range.failure(), stream.failure(), compaction.failure()))
                .containsOnly(EtcdError.CORRUPT.text());
        assertThat(range.response()).isNull();
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void answersAPhysicalCompactionWhoseStoreIsClosed() throws Exception {
        assertThat(compactionFailure(new BackendException("closed"))).isEqualTo(EtcdError.STOPPED.text());
    }

    @Test
    void answersAPhysicalCompactionThatFailsUnexpectedly() throws Exception {
        assertThat(compactionFailure(new IllegalStateException("unexpected")))
                .isEqualTo("etcdserver: compaction failed; see the member's log");
    }

    private String compactionFailure(Exception cause) throws Exception {
        RecordedReply<CompactionResponse> answer = new RecordedReply<>();
        keyValues.compact(
                Caller.ANONYMOUS,
                CompactionRequest.newBuilder().setRevision(1).setPhysical(true).build(),
                answer);
        CompletableFuture<Void> physical = new CompletableFuture<>();
        proposals.answer(
                scripted.proposed().get(0).getHeader().getID(),
                new Outcome(CompactionResponse.getDefaultInstance(), null, physical));
        assertThat(answer.answered()).isFalse();
        physical.completeExceptionally(new CompletionException(cause));
        return answer.failure();
    }

    private RecordedReply<PutResponse> put() {
        RecordedReply<PutResponse> answer = new RecordedReply<>();
        keyValues.put(Caller.ANONYMOUS, PUT, answer);
        return answer;
    }
}
