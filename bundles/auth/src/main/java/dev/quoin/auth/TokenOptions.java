package dev.quoin.auth;

import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.env.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses {@code --auth-token}: a type, then {@code name=value} options, separated by commas. */
final class TokenOptions {
    private static final Logger LOG = LoggerFactory.getLogger(TokenOptions.class);
    private static final Set<String> JWT_OPTIONS = Set.of("sign-method", "pub-key", "priv-key", "ttl");
    private static final Pattern DURATION_PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|μs|ms|s|m|h)");

    private TokenOptions() {}

    static Tokens open(AuthOptions flags, Clock clock) throws IOException {
        String[] parts = flags.token().split(",", -1);
        Map<String, String> options = new TreeMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] pair = parts[i].split("=", -1);
            if (pair.length != 2) {
                throw invalid("option " + i + " is not of the form name=value");
            }
            if (options.put(pair[0], pair[1]) != null) {
                throw invalid(pair[0] + " is given twice");
            }
        }
        return switch (parts[0]) {
            case "simple" -> new SimpleTokens(flags.tokenTtlSeconds(), clock);
            case "jwt" -> jwt(options, clock);
            case "" -> new Tokens() {};
            default -> throw invalid("unknown token type \"" + parts[0] + "\"; use simple or jwt");
        };
    }

    private static Tokens jwt(Map<String, String> options, Clock clock) throws IOException {
        List<String> unknown = options.keySet().stream()
                .filter(name -> !JWT_OPTIONS.contains(name))
                .toList();
        if (!unknown.isEmpty()) {
            LOG.atWarn().addKeyValue("keys", unknown).log("unknown JWT options");
        }
        String method = options.getOrDefault("sign-method", "");
        if (!JwtKey.METHODS.contains(method)) {
            throw invalid("sign-method must be one of " + String.join(", ", JwtKey.METHODS));
        }
        String ttl = options.getOrDefault("ttl", "");
        Duration lifetime = ttl.isEmpty() ? Duration.ofMinutes(5) : duration(ttl);
        JwtKeyFiles files =
                new JwtKeyFiles(method, options.getOrDefault("priv-key", ""), options.getOrDefault("pub-key", ""));
        try {
            return new JwtTokens(files, lifetime, clock);
        } catch (IOException e) {
            throw new IOException(invalid(String.valueOf(e.getMessage())).getMessage(), e);
        }
    }

    /** A duration in Go's notation, such as {@code 1h30m}. */
    private static Duration duration(String text) throws IOException {
        Matcher part = DURATION_PART.matcher(text);
        double nanos = 0;
        int at = text.startsWith("+") ? 1 : 0;
        while (part.region(at, text.length()).lookingAt()) {
            double unit =
                    switch (part.group(2)) {
                        case "ns" -> 1;
                        case "ms" -> 1e6;
                        case "s" -> 1e9;
                        case "m" -> 60e9;
                        case "h" -> 3600e9;
                        default -> 1e3;
                    };
            nanos += Double.parseDouble(part.group(1)) * unit;
            at = part.end();
        }
        if (at < text.length() || nanos <= 0) {
            throw invalid("ttl=" + text + " is not a positive duration such as 30s or 10m");
        }
        return Duration.ofNanos((long) nanos);
    }

    private static IOException invalid(String reason) {
        return new IOException("auth: invalid auth options: --auth-token: " + reason);
    }
}
