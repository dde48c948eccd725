package dev.quoin.embedded;

import java.util.List;
import java.util.stream.Stream;

/** The URLs on which a member listens for clients, and those that it advertises. */
record ClientUrls(List<String> listening, List<String> advertised) {

    /**
     * Returns the URL for a client in the member's own JVM. A listener without TLS is reached directly, since an advertised
     * address may be translated or proxied. With TLS it is an advertised URL, for which the certificate is valid.
     */
    String local() {
        Stream<String> plain = listening.stream().filter(url -> url.startsWith("http:") || url.startsWith("unix:"));
        return Stream.of(plain, advertised.stream(), listening.stream())
                .flatMap(urls -> urls)
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("the member has no client URL; give it one with clientUrls"))
                .replaceFirst("//(0\\.0\\.0\\.0|\\[::])?:", "//127.0.0.1:");
    }
}
