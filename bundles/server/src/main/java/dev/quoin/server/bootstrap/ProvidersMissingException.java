package dev.quoin.server.bootstrap;

import java.io.IOException;

/** Signals that a new member's cluster has deployed providers. The start begins again, and waits for them. */
public final class ProvidersMissingException extends IOException {

    private static final long serialVersionUID = 1L;

    ProvidersMissingException() {
        super("the cluster's deployment has providers that this member lacks");
    }
}
