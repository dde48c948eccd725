package dev.quoin.auth;

import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.env.Clock;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses {@code --auth-token}: a type, then {@code name=value} options, separated by commas. */
final class TokenOptions {
    private static final Logger LOG = LoggerFactory.getLogger(TokenOptions.class);
    private static final Set<String> JWT_OPTIONS = Set.of("sign-method", "pub-key", "priv-key", "ttl");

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

    private static Duration duration(String text) throws IOException {
        String problem = "ttl=" + text + " is not a positive duration such as 30s or 10m";
        try {
            if (GoDuration.nanos(text).signum() <= 0) {
                throw invalid(problem);
            }
            return GoDuration.parse(text);
        } catch (FlagValueException e) {
            throw new IOException(invalid(problem).getMessage(), e);
        }
    }

    private static IOException invalid(String reason) {
        return new IOException("auth: invalid auth options: --auth-token: " + reason);
    }
}
