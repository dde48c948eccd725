package dev.quoin.deploy.local;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.FilterSamples;
import dev.quoin.api.trial.Secrets;
import dev.quoin.api.trial.Trial;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sample;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * Takes a deployment's samples through the request filters, without executing them. The filters see a sample with the root role if
 * its user is absent or {@code root}.
 */
record SampleCheck(BundleContext context, Services services) {
    /** Throws unless the filters let the sample pass, or refuse it, as it demands. */
    void check(Sample sample) throws DeployException {
        ServiceReference<FilterSamples> reference = context.getServiceReference(FilterSamples.class);
        FilterSamples filters = reference == null ? null : context.getService(reference);
        if (filters == null) {
            throw new DeployException("cannot check the samples, because the member is not running");
        }
        // A filter's exception does not reach the caller, so a trial of all plugins tells which one has failed, and
        // how.
        Trial trial = new Trial(
                services::counters,
                services.counters().stream().map(CallCounter::bundle).toList());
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
                    sample.describe() + " failed: " + (trial.failure().isEmpty() ? e.getMessage() : trial.failure()),
                    e);
        } finally {
            context.ungetService(reference);
        }
    }

    private static Message request(Sample sample) {
        ByteString key = ByteString.copyFromUtf8(sample.key());
        ByteString end = ByteString.EMPTY;
        if (sample.prefix() && key.isEmpty()) {
            // This is how etcd asks for all keys.
            key = ByteString.copyFrom(new byte[1]);
            end = key;
        } else if (sample.prefix()) {
            // The increment cannot overflow, because no byte of UTF-8 is 0xff.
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
}
