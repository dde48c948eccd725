package dev.quoin.api.trial;

import com.google.protobuf.Message;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/** A service of {@code server} that takes sample requests through the request filters. It is thread-safe, and does not block. */
@ProviderType
public interface FilterSamples {

    /**
     * Asks the filters about a request, and does not execute it.
     *
     * @param user the caller's name; the empty string and {@code root} have the root role
     * @return a future of a filter's refusal, or of empty if the request passes; it fails if a filter fails or does not answer
     */
    CompletableFuture<Optional<String>> check(String method, Message request, String user);
}
