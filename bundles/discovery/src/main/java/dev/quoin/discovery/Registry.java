package dev.quoin.discovery;

import dev.quoin.api.discovery.DiscoveryException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** One cluster's directory at a discovery service. An {@link IOException} is a failure that a retry may cure. */
interface Registry extends AutoCloseable {
    /** A registration: a member's ID in hex, and {@code name=peerURL} for each of its URLs. */
    record Entry(String id, String urls) {}

    /** The entries in the order in which they were created, and the position from which to watch for more. */
    record Listing(List<Entry> entries, long position) {}

    /** The text of the size key, if there is one. */
    Optional<String> size() throws IOException, DiscoveryException, InterruptedException;

    Listing list() throws IOException, DiscoveryException, InterruptedException;

    /** Returns false if the service does not allow an ID to register twice, and this one has. */
    boolean register(Entry entry) throws IOException, DiscoveryException, InterruptedException;

    /** Waits until the directory may have changed, for some seconds at most. */
    void awaitChange(Listing since) throws IOException, DiscoveryException, InterruptedException;

    @Override
    void close();
}
