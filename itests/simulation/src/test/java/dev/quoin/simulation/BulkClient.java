package dev.quoin.simulation;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.server.OpenedMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Repeats what an operator does after NOSPACE: it fills a prefix, lists it, deletes it, and compacts at once. With tiny thresholds its
 * few keys are a large revision and a large response. A round uses one member, and is given up when a request fails.
 */
final class BulkClient {
    private static final int PAUSE_MILLIS_MAX = 4_000;
    private static final int KEYS_MAX = 9;
    private static final int VALUE_BYTES_MAX = 60;

    private final World world;
    private final Random random;

    BulkClient(World world, Random random) {
        this.world = world;
        this.random = random;
    }

    void start() {
        world.scheduler().afterMillis(1 + random.nextInt(PAUSE_MILLIS_MAX), () -> {
            if (world.peace()) {
                return;
            }
            Machine machine = world.anyInService(random);
            MemberProcess process = machine.process();
            OpenedMember member = machine.member();
            if (process != null && member != null && member.service().serving()) {
                Round round = new Round(member, process);
                round.later(0, round::watch);
            }
            start();
        });
    }

    private final class Round {
        private final OpenedMember member;
        private final MemberProcess process;
        private final String prefix = "bulk/" + world.nextNumber() + "/";
        private final ByteString first = copyFromUtf8(prefix);
        private final ByteString end = copyFromUtf8(prefix + "~");
        private final List<KeyValue> written = new ArrayList<>();
        private final RangeWatchers watchers;

        Round(OpenedMember member, MemberProcess process) {
            this.member = member;
            this.process = process;
            this.watchers = new RangeWatchers(world, member, process, random);
        }

        void watch() {
            if (watchers.open(prefix, KEYS_MAX)) {
                later(1, this::fill);
            }
        }

        private void fill() {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = random.nextInt(KEYS_MAX); i < KEYS_MAX; i++) {
                // The values sort in the opposite order of the keys.
                String value = "v".repeat(KEYS_MAX - i) + ".".repeat(random.nextInt(VALUE_BYTES_MAX));
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(copyFromUtf8(prefix + i))
                        .setValue(copyFromUtf8(value));
            }
            member.keyValues().txn(Caller.LOCAL, txn.build(), then(TxnResponse.parser(), response -> {
                long revision = response.getHeader().getRevision();
                for (RequestOp op : txn.getSuccessList()) {
                    written.add(KeyValue.newBuilder()
                            .setKey(op.getRequestPut().getKey())
                            .setValue(op.getRequestPut().getValue())
                            .setCreateRevision(revision)
                            .setModRevision(revision)
                            .setVersion(1)
                            .build());
                }
                written.forEach(
                        put -> watchers.expect(Event.newBuilder().setKv(put).build()));
                list();
            }));
        }

        private void list() {
            RangeRequest.Builder range =
                    RangeRequest.newBuilder().setKey(first).setRangeEnd(end).setLimit(1L + random.nextInt(KEYS_MAX));
            List<KeyValue> sorted = new ArrayList<>(written);
            if (random.nextBoolean()) {
                range.setSortTarget(RangeRequest.SortTarget.VALUE).setSortOrder(RangeRequest.SortOrder.ASCEND);
                Collections.reverse(sorted);
            }
            member.keyValues().range(Caller.LOCAL, range.build(), then(RangeResponse.parser(), response -> {
                require(sorted.stream().limit(range.getLimit()).toList(), response.getKvsList());
                require((long) written.size(), response.getCount());
                delete();
            }));
        }

        private void delete() {
            DeleteRangeRequest request = DeleteRangeRequest.newBuilder()
                    .setKey(first)
                    .setRangeEnd(end)
                    .setPrevKv(true)
                    .build();
            member.keyValues().deleteRange(Caller.LOCAL, request, then(DeleteRangeResponse.parser(), response -> {
                require(written, response.getPrevKvsList());
                long revision = response.getHeader().getRevision();
                for (KeyValue put : written) {
                    watchers.expect(Event.newBuilder()
                            .setType(Event.EventType.DELETE)
                            .setKv(KeyValue.newBuilder().setKey(put.getKey()).setModRevision(revision))
                            .setPrevKv(put)
                            .build());
                }
                compact(member.revision());
            }));
        }

        private void compact(long revision) {
            CompactionRequest request =
                    CompactionRequest.newBuilder().setRevision(revision).build();
            member.keyValues().compact(Caller.LOCAL, request, then(CompactionResponse.parser(), response -> {
                if (!watchers.haveAll()) {
                    world.tally().count(Fault.COMPACTED_BEFORE_DELIVERY);
                }
                watchers.requestProgress();
                check();
            }));
        }

        private void check() {
            if (!watchers.checkAndClose()) {
                later(20, this::check);
            }
        }

        private void require(Object expected, Object actual) {
            if (!expected.equals(actual)) {
                throw Violation.WRONG_RESPONSE.found(prefix + " returned " + actual + " instead of " + expected);
            }
        }

        private <T> Reply<T> then(Parser<T> parser, Consumer<T> next) {
            return new PieceReply<>(
                    world.tally(), parser, random.nextBoolean(), response -> later(0, () -> next.accept(response)));
        }

        void later(long millis, Runnable step) {
            world.scheduler().at(world.scheduler().now() + TimeUnit.MILLISECONDS.toNanos(millis), process, () -> {
                if (member.equals(process.machine().member()) && !world.peace()) {
                    step.run();
                }
            });
        }
    }
}
