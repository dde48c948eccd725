package dev.quoin.api.providers;

import dev.quoin.api.storage.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The service that tells which bundles provide the member's core services. It is registered while the bundle
 * {@code server} runs, even if the member does not. It is thread-safe, and does not block unless a method says so.
 *
 * <p>The member uses the provider with the highest {@code service.ranking}. Among equal rankings Quoin's own comes
 * first, and the others follow in the order of their bundles' names. A bundle whose provider has a positive ranking
 * finds only the providers that come after it, so a wrapper needs no more than a plain reference to its own service.
 */
@ProviderType
public interface Providers {

    /** Returns all providers, ordered by their service, and for each service with the best one first. */
    List<Provider> list();

    /** Returns the symbolic names of the third parties' bundles without which the member does not open its data. */
    Set<String> required();

    /** Returns false from the arrival or departure of a provider until all components are bound to the best ones. */
    boolean isSettled();

    /** Returns what the providers' inspectors say of the member's data directory. It blocks on disk I/O. */
    List<String> notes();

    /**
     * Returns whether an inspector demands a rewrite of the member's data directory now. It blocks on disk I/O.
     *
     * @throws IOException if none does, but one has failed. The message quotes no secret
     */
    boolean needsRewrite() throws IOException;

    /**
     * Returns the best providers to an offline tool, in a framework without a member. It blocks on disk I/O. Call it once they are
     * {@linkplain #isSettled settled}.
     *
     * @throws RefusedException if the member would wait for a provider, or one refuses the directory
     */
    StorageProviders forTool(Path dataDirectory, Path walDirectory) throws IOException;
}
