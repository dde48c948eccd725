package dev.quoin.oidc;

import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One issuer of {@code --oidc-issuers}. An option that is not given is empty, except that the claim is then {@code sub}. */
record IssuerOptions(
        String url, String audience, String claim, String prefix, String jwksUrl, String caFile, String tokenFile) {
    private static final List<String> NAMES =
            List.of("url", "audience", "claim", "prefix", "jwks-url", "ca-file", "token-file");

    /** Parses {@code name=value} options, with commas between them and semicolons between issuers. */
    static List<IssuerOptions> parse(String text) {
        List<IssuerOptions> issuers = new ArrayList<>();
        for (String part : text.split(";", -1)) {
            if (!part.isBlank()) {
                IssuerOptions issuer = parseOne(part);
                require(
                        issuers.stream().noneMatch(other -> other.url.equals(issuer.url)),
                        issuer.url + " is given twice");
                issuers.add(issuer);
            }
        }
        return issuers;
    }

    private static IssuerOptions parseOne(String text) {
        Map<String, String> options = new HashMap<>();
        for (String option : text.split(",", -1)) {
            String[] pair = option.strip().split("=", 2);
            require(pair.length == 2 && NAMES.contains(pair[0]), "\"" + option + "\" sets none of " + NAMES);
            require(options.put(pair[0], pair[1]) == null, pair[0] + " is given twice; separate issuers with ;");
        }
        IssuerOptions issuer = new IssuerOptions(
                options.getOrDefault("url", ""),
                options.getOrDefault("audience", ""),
                options.getOrDefault("claim", "sub"),
                options.getOrDefault("prefix", ""),
                options.getOrDefault("jwks-url", ""),
                options.getOrDefault("ca-file", ""),
                options.getOrDefault("token-file", ""));
        require(!issuer.url.isEmpty() && !issuer.audience.isEmpty(), "each issuer needs url and audience");
        trusted(issuer.jwksUrl.isEmpty() ? issuer.url : issuer.jwksUrl);
        return issuer;
    }

    /** The URL, if keys from it cannot be replaced on the way: it has TLS, or is on loopback. */
    static URI trusted(String url) {
        URI uri = URI.create(url);
        String host = uri.getHost();
        boolean loopback = host != null && host.matches("localhost|127(\\.\\d{1,3}){3}|\\[::1]");
        require(
                host != null && ("https".equals(uri.getScheme()) || ("http".equals(uri.getScheme()) && loopback)),
                url + " is neither an https URL nor an http URL on loopback");
        return uri;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
