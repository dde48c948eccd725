package dev.quoin.spring;

import dev.quoin.client.ClientBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Attributes a refused value to its property, for Spring Boot's report of a failed start. */
final class Property {
    private Property() {}

    /** Passes a value to a setter, unless it is absent or empty. */
    static <T> void apply(String name, @Nullable T value, Consumer<T> setter) {
        if (value instanceof Duration time && time.isNegative()) {
            throw invalid(name, value, "it must not be negative");
        }
        if (value != null && !value.equals("") && !value.equals(List.of())) {
            try {
                setter.accept(value);
            } catch (InvalidConfigurationPropertyValueException named) {
                throw named;
            } catch (RuntimeException e) {
                throw invalid(name, value, String.valueOf(e.getMessage()));
            }
        }
    }

    static InvalidConfigurationPropertyValueException invalid(String name, @Nullable Object value, String reason) {
        return new InvalidConfigurationPropertyValueException("quoin." + name, value, reason);
    }

    /** Returns what sets the properties {@code PREFIXusername} and {@code PREFIXpassword}, of which both or none must be there. */
    static Consumer<ClientBuilder> credentials(String prefix, @Nullable String user, @Nullable String password) {
        String name = Objects.requireNonNullElse(user, "");
        String secret = Objects.requireNonNullElse(password, "");
        if (name.isEmpty() != secret.isEmpty()) {
            throw invalid(prefix + "username", user, "set both it and quoin." + prefix + "password, or neither");
        }
        return name.isEmpty() ? builder -> {} : builder -> builder.credentials(name, secret);
    }
}
