package dev.quoin.spring;

import dev.quoin.client.ClientBuilder;

/** A bean that changes the settings of the auto-configured client, after the properties have been applied. */
@FunctionalInterface
public interface ClientCustomizer {
    /** Changes a builder. With an embedded member it is also called for the clients that join and leave. */
    void customize(ClientBuilder builder);
}
