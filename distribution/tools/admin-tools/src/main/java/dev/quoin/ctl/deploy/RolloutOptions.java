package dev.quoin.ctl.deploy;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that {@code apply} and {@code rollback} share. */
final class RolloutOptions {
    @Option(
            names = "--signing-key",
            paramLabel = "FILE",
            defaultValue = "${env:QUOIN_SIGNING_KEY_FILE:-deploy.key}",
            description = "File with the private key. Default: QUOIN_SIGNING_KEY_FILE, else deploy.key.")
    Path signingKey = Path.of("deploy.key");

    @Option(names = "--dry-run", description = "Show and check the changes on every member, but do not make them.")
    boolean dryRun;

    @Option(
            names = "--allow-partial",
            description =
                    "Go ahead although some members are down or do not follow deployments, and do not wait for those.")
    boolean allowPartial;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Positive.class,
            description = "Stop waiting after this long without progress; the rollout continues. Default: 10m.")
    Duration timeout = Duration.ofMinutes(10);

    static final class Positive implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            try {
                Duration time = GoDuration.parse(text);
                if (time.compareTo(Duration.ZERO) > 0) {
                    return time;
                }
            } catch (FlagValueException e) {
                throw new TypeConversionException(e.getMessage() + "; give a duration such as 90s or 10m");
            }
            throw new TypeConversionException("the duration must be positive");
        }
    }
}
