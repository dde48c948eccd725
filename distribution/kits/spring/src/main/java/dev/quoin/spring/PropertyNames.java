package dev.quoin.spring;

import java.util.Locale;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.PropertySource;

/** The names of the properties {@code quoin.*} that are set. Nothing here reads a value, which a test may compute only later. */
final class PropertyNames {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("quoin");

    private PropertyNames() {}

    static Stream<ConfigurationPropertyName> of(PropertySource<?> source) {
        return ConfigurationPropertySource.from(source) instanceof IterableConfigurationPropertySource names
                ? names.stream().filter(PropertyNames::isQuoins)
                : Stream.empty();
    }

    static boolean isQuoins(ConfigurationPropertyName name) {
        return PREFIX.isAncestorOf(name);
    }

    /** Returns a name without its prefix, separators and index, which is the same for a file and an environment variable. */
    static String plain(ConfigurationPropertyName name) {
        return name.toString().toLowerCase(Locale.ROOT).replaceAll("^quoin|\\[\\d+]$|[^a-z0-9]", "");
    }
}
