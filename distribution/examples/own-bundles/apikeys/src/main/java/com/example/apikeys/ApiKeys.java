package com.example.apikeys;

import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;

@Component
public final class ApiKeys implements Authenticator {
    @Override
    public Optional<Authentication> checkToken(String token) throws IOException {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
            String user = Files.readString(Path.of("api-keys", HexFormat.of().formatHex(digest)))
                    .strip();
            return Optional.of(new Authentication(user, Instant.now().plus(Duration.ofHours(1))));
        } catch (NoSuchFileException unknown) {
            return Optional.empty();
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }
}
