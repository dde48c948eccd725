package dev.quoin.limits;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Reads this member's own state, which needs no leader and works on a learner. The methods block. */
record LocalKeys(Member member) {
    private static final long ANSWER_SECONDS_MAX = 30;

    /** The size of one key; zero if it does not exist. */
    Size sizeOf(ByteString key) throws MemberException {
        RangeRequest request =
                RangeRequest.newBuilder().setKey(key).setSerializable(true).build();
        RangeResponse response = await(reply -> member.keyValues().range(Caller.LOCAL, request, reply));
        return response.getKvsCount() == 0 ? Size.ZERO : Size.of(response.getKvs(0));
    }

    /**
     * Reads the keys of a prefix in chunks, at one revision, which it returns.
     *
     * @param limit the most keys to read; 0 for all
     * @param canceled is asked between chunks
     */
    long scan(ByteString prefix, long limit, BooleanSupplier canceled, Consumer<KeyValue> each) throws MemberException {
        ByteString end = end(prefix);
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(prefix)
                .setRangeEnd(end.isEmpty() ? ByteString.copyFrom(new byte[1]) : end)
                .setLimit(limit)
                .setSerializable(true)
                .build();
        try (Pieces<RangeStreamResponse> chunks =
                await(reply -> member.keyValues().rangeStream(Caller.LOCAL, request, reply))) {
            while (!canceled.getAsBoolean()) {
                RangeResponse chunk =
                        LocalKeys.<RangeStreamResponse>await(chunks::next).getRangeResponse();
                chunk.getKvsList().forEach(each);
                if (chunks.finished()) {
                    return chunk.getHeader().getRevision();
                }
            }
        }
        throw new MemberException(EtcdError.STOPPED);
    }

    long revision() {
        return member.header().getRevision();
    }

    /** The first key after those of a prefix; empty if there is none. */
    static ByteString end(ByteString prefix) {
        byte[] end = prefix.toByteArray();
        for (int i = end.length - 1; i >= 0; i--) {
            if (++end[i] != 0) {
                return ByteString.copyFrom(end, 0, i + 1);
            }
        }
        return ByteString.EMPTY;
    }

    private static <T> T await(Consumer<Reply<T>> request) throws MemberException {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        request.accept(new Reply<>() {
            @Override
            public void done(T response) {
                outcome.complete(response);
            }

            @Override
            public void failed(MemberException failure) {
                outcome.completeExceptionally(failure);
            }
        });
        try {
            return outcome.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw (MemberException) Objects.requireNonNull(e.getCause());
        } catch (TimeoutException e) {
            throw new MemberException(EtcdError.TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MemberException(EtcdError.STOPPED);
        }
    }
}
