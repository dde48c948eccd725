package dev.quoin.limits;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.MemberException;
import dev.quoin.limits.Refusals.Limit;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses what would exceed a limit. Any thread.
 *
 * <p>A transaction counts with the puts of its larger branch, nested ones included. Its deletes free space only for
 * later requests.
 *
 * <p>A write is checked against what this member has applied, so a prefix can overshoot by the writes that are under
 * way. With N concurrent writers on one member, those are at most N - 1 requests. With several members, the writes that
 * this one has not applied yet come on top.
 */
final class LimitsFilter implements RequestFilter {
    /** The size of a key before the request; zero if it does not exist. */
    interface KeySizes {
        Size of(ByteString key) throws MemberException;
    }

    record PrefixLimit(ByteString prefix, Size max, Supplier<Size> used) {}

    final UserLimits users;
    private final KeySizes stored;
    private final Refusals refusals;
    private volatile List<PrefixLimit> prefixes = List.of();

    LimitsFilter(KeySizes stored, Refusals refusals, LongSupplier nanos) {
        this.stored = stored;
        this.refusals = refusals;
        this.users = new UserLimits(refusals, nanos);
    }

    /** One thread at a time. */
    void enforce(StoredLimits limits, Function<ByteString, Supplier<Size>> usage) {
        users.enforce(limits);
        prefixes = limits.prefixes().entrySet().stream()
                .map(limit -> new PrefixLimit(limit.getKey(), limit.getValue(), usage.apply(limit.getKey())))
                .toList();
    }

    List<PrefixLimit> prefixes() {
        return prefixes;
    }

    @Override
    public boolean defers(FilteredRequest request, Duration waited) throws MemberException {
        return users.defers(request, waited);
    }

    @Override
    public void check(FilteredRequest request) throws MemberException {
        Message message = request.message();
        if (!request.puts().isEmpty()) {
            for (PrefixLimit limit : prefixes) {
                // Only near the limit is it worth reading what the puts replace.
                if (exceeded(limit, growth(message, limit.prefix, key -> Size.ZERO)) != null) {
                    refuseIfExceeded(limit, growth(message, limit.prefix, stored));
                }
            }
        }
    }

    private void refuseIfExceeded(PrefixLimit limit, Size growth) throws MemberException {
        Limit exceeded = exceeded(limit, growth);
        if (exceeded != null) {
            throw refusals.ofPrefix(
                    limit.prefix, exceeded, exceeded == Limit.KEYS ? limit.max.keys() : limit.max.bytes());
        }
    }

    /** What does not grow passes, also where the prefix is above its limit already. */
    private static @Nullable Limit exceeded(PrefixLimit limit, Size growth) {
        Size after = limit.used.get().plus(growth);
        if (growth.keys() > 0 && limit.max.keys() > 0 && after.keys() > limit.max.keys()) {
            return Limit.KEYS;
        }
        return growth.bytes() > 0 && limit.max.bytes() > 0 && after.bytes() > limit.max.bytes() ? Limit.BYTES : null;
    }

    /** The most that the puts of a request add to a prefix. Of a transaction's branches only one runs. */
    private static Size growth(Message request, ByteString prefix, KeySizes before) throws MemberException {
        if (request instanceof TxnRequest txn) {
            return growth(txn.getSuccessList(), prefix, before).max(growth(txn.getFailureList(), prefix, before));
        }
        if (request instanceof PutRequest put
                && !put.getIgnoreValue()
                && put.getKey().startsWith(prefix)) {
            return new Size(1, (long) put.getKey().size() + put.getValue().size()).minus(before.of(put.getKey()));
        }
        return Size.ZERO;
    }

    private static Size growth(List<RequestOp> branch, ByteString prefix, KeySizes before) throws MemberException {
        Size sum = Size.ZERO;
        for (RequestOp op : branch) {
            sum = sum.plus(growth(op.hasRequestTxn() ? op.getRequestTxn() : op.getRequestPut(), prefix, before));
        }
        return sum;
    }
}
