package dev.quoin.server.apply;

import com.google.protobuf.MessageLite;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.server.read.LazyResponse;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying a request: a response or a failure.
 *
 * @param response the response with its complete header, or null
 * @param failure why there is none, or null
 * @param physical completes when a compaction is physically done, null for everything else
 * @param overQuota whether it was applied although it exceeds the quota, so that the alarm is to be raised
 * @param unread set instead of {@code response} if key-values remain to be read; the receiver must deliver or close it
 */
public record Outcome(
        @Nullable MessageLite response,
        @Nullable MemberException failure,
        @Nullable CompletionStage<Void> physical,
        boolean overQuota,
        @Nullable LazyResponse unread) {

    public Outcome(
            @Nullable MessageLite response,
            @Nullable MemberException failure,
            @Nullable CompletionStage<Void> physical) {
        this(response, failure, physical, false, null);
    }

    /** The outcome of a request that needs no response. */
    public static final Outcome NOTHING = new Outcome(null, null, null);

    static Outcome of(MessageLite response) {
        return new Outcome(response, null, null);
    }

    static Outcome of(LazyResponse answer) {
        MessageLite response = answer.complete();
        return response != null ? of(response) : new Outcome(null, null, null, false, answer);
    }

    public static Outcome failed(EtcdError error) {
        return new Outcome(null, new MemberException(error), null);
    }

    static Outcome failed(MemberException failure) {
        return new Outcome(null, failure, null);
    }

    /** This outcome, of an entry that was applied beyond the quota. etcd answers NOSPACE, although its members apply it too. */
    Outcome beyondQuota() {
        return new Outcome(response, failure, physical, true, unread);
    }
}
