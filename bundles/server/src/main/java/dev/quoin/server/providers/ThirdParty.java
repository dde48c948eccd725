package dev.quoin.server.providers;

import static java.util.Objects.requireNonNull;

import dev.quoin.api.providers.CoreService;

/** A provider that is not Quoin's own, as the data directory remembers it. */
record ThirdParty(CoreService service, String bundle, String version) {
    ThirdParty {
        requireNonNull(service);
        requireNonNull(bundle);
        requireNonNull(version);
    }
}
