package dev.quoin.deploy.local;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.CallCounters;
import dev.quoin.api.trial.FilterSamples;
import dev.quoin.api.trial.Secrets;
import dev.quoin.api.trial.Trial;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sample;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * Tries new code on a deployment's samples, and on the clients' requests.
 *
 * <p>It watches each changed filter, authenticator, HTTP handler and gRPC service, and each one that depends on a
 * changed bundle. Samples reach only filters, which see them with the root role if their user is absent or
 * {@code root}. A trial of no duration leaves only the samples.
 */
record RequestTrial(BundleContext context, Services services) implements CallCounters {

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

    @Override
    public List<CallCounter> counters() {
        return services.guards().map(ManagedBundles::counters).orElse(List.of());
    }

    void check(Sample sample) throws DeployException {
        ServiceReference<FilterSamples> reference = context.getServiceReference(FilterSamples.class);
        FilterSamples filters = reference == null ? null : context.getService(reference);
        if (filters == null) {
            throw new DeployException("cannot check the samples, because the member is not running");
        }
        Trial watch =
                new Trial(this, counters().stream().map(CallCounter::bundle).toList());
        try {
            Message request = request(sample);
            String method = request.getDescriptorForType().getName().replace("Request", "");
            Optional<String> refusal =
                    services.await(filters.check(method, request, sample.user()), services.stepTimeout);
            if (refusal.isPresent() != sample.refused()) {
                throw new DeployException(sample.describe()
                        + refusal.map(text -> " must pass, but was refused: " + Secrets.mask(text))
                                .orElse(" must be refused, but passed"));
            }
        } catch (IOException e) {
            throw new DeployException(
                    sample.describe() + " failed: " + (watch.failure().isEmpty() ? e.getMessage() : watch.failure()),
                    e);
        } finally {
            context.ungetService(reference);
        }
    }

    private static Message request(Sample sample) {
        ByteString key = ByteString.copyFromUtf8(sample.key());
        ByteString end = ByteString.EMPTY;
        if (sample.prefix() && key.isEmpty()) {
            key = ByteString.copyFrom(new byte[1]);
            end = key;
        } else if (sample.prefix()) {
            // No byte of UTF-8 is 0xff.
            byte[] next = key.toByteArray();
            next[next.length - 1]++;
            end = ByteString.copyFrom(next);
        }
        return switch (sample.method()) {
            case PUT ->
                PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(ByteString.copyFromUtf8(sample.value()))
                        .build();
            case GET -> RangeRequest.newBuilder().setKey(key).setRangeEnd(end).build();
            case DEL ->
                DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(end).build();
        };
    }

    /** Returns the number of requests, unless the watch finds a failure within the time. */
    long follow(Trial watch, Duration time, BooleanSupplier abandoned, Consumer<String> progress)
            throws DeployException {
        long end = System.nanoTime() + time.toNanos();
        AtomicLong leftAtReport = new AtomicLong(time.toNanos());
        String failure = watch.runFor(time, () -> {
            services.requireRunning();
            if (leftAtReport.get() > Math.max(0, end - System.nanoTime())) {
                progress.accept(TimeUnit.NANOSECONDS.toSeconds(leftAtReport.getAndAdd(-REPORT_NANOS)) + " s left, "
                        + watch.requests() + " requests so far");
            }
            return !abandoned.getAsBoolean();
        });
        if (abandoned.getAsBoolean() || !failure.isEmpty()) {
            throw new DeployException(failure.isEmpty() ? "the trial was abandoned" : failure);
        }
        return watch.requests();
    }
}
