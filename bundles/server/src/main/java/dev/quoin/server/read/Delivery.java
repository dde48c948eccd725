package dev.quoin.server.read;

import com.google.protobuf.MessageLite;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a {@link LazyResponse} in slices, and passes it to a reply: whole if the reply grants the memory, else in pieces. */
public final class Delivery<T extends MessageLite> implements Runnable {
    /** Longest gRPC message that etcd sends, and that protobuf libraries read. */
    private static final long MESSAGE_BYTES_MAX = Integer.MAX_VALUE;

    private final LazyResponse answer;
    private final Class<T> type;
    private final Reply<T> reply;
    private final Readers readers;
    private final Observer observer;
    private final ReadBudget budget;
    private final List<Listing> listings = new ArrayList<>(1);
    private int measured;
    private boolean forgotten;

    /** Receives the result of the read before the reply does. */
    @FunctionalInterface
    public interface Observer {
        Observer NONE = (keys, bytes, failure) -> {};

        /** {@code keys} has the number of key-values in each range that was read. */
        void ended(long[] keys, long bytes, @Nullable MemberException failure);
    }

    /** Takes ownership of {@code answer}. */
    public Delivery(LazyResponse answer, Class<T> type, Reply<T> reply, Readers readers, Observer observer) {
        this.answer = answer;
        this.type = type;
        this.reply = reply;
        this.readers = readers;
        this.observer = observer;
        this.budget = new ReadBudget(reply);
        answer.listings(listings);
    }

    /** Queues the next slice on the reader pool. */
    public void schedule() {
        readers.read(
                new Reply<Object>() {
                    @Override
                    public void done(Object response) {
                        throw new IllegalStateException("only a refusal comes here");
                    }

                    @Override
                    public void failed(MemberException failure) {
                        fail(failure);
                    }
                },
                this);
    }

    /** Reads the next slice on this thread, and the rest on the readers. */
    @Override
    public void run() {
        boolean finished;
        try {
            finished = readSlice();
        } catch (MemberException | CompactedException | BackendException | RuntimeException e) {
            fail(ReadFailures.of(e));
            return;
        } catch (Error e) {
            // The caller fails the reply. An open range would hold back the next compaction.
            answer.close();
            throw e;
        }
        if (finished) {
            finish();
        } else if (reply.nanosLeft() <= 0) {
            fail(new MemberException(EtcdError.TIMEOUT));
        } else {
            schedule();
        }
    }

    private boolean readSlice() throws MemberException, CompactedException, BackendException {
        budget.beginSlice();
        while (measured < listings.size() && listings.get(measured).measure(budget)) {
            measured++;
        }
        if (!budget.keeping() && !forgotten) {
            forgotten = true;
            listings.forEach(Listing::forget);
            reply.reserve(0);
        }
        boolean finished = measured == listings.size();
        if ((finished ? answer.size() : budget.listedBytes()) > MESSAGE_BYTES_MAX) {
            throw MemberException.exhausted("the response is larger than " + MESSAGE_BYTES_MAX
                    + " bytes, the limit of a gRPC message; ask for fewer keys with a limit");
        }
        return finished;
    }

    private void finish() {
        long[] keys = new long[listings.size()];
        Arrays.setAll(keys, i -> listings.get(i).listed());
        long size = answer.size();
        observer.ended(keys, size, null);
        if (budget.keeping()) {
            answer.close();
            reply.done(type.cast(answer.build()));
        } else {
            reply.doneInPieces((int) size, new EncodedPieces(answer, readers, budget.keptBytes()));
        }
    }

    private void fail(MemberException failure) {
        answer.close();
        observer.ended(new long[0], 0, failure);
        reply.failed(failure);
    }
}
