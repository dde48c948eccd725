package dev.quoin.operator.model;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;

/** The times at which recurring work is due. */
public interface Schedule {
    /** The first time after the given one; {@link Instant#MAX} if there is none. */
    Instant next(Instant after);

    /** Multiples of an interval since the epoch, so that all members of a cluster are due together. */
    static Schedule every(long seconds) {
        return after -> Instant.ofEpochSecond((after.getEpochSecond() / seconds + 1) * seconds);
    }

    /**
     * Five cron fields, in UTC.
     *
     * @throws IllegalArgumentException if the expression is malformed
     */
    static Schedule cron(String expression) {
        CronParser parser = new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));
        ExecutionTime times = ExecutionTime.forCron(parser.parse(expression));
        return after -> times.nextExecution(after.atZone(ZoneOffset.UTC))
                .map(ZonedDateTime::toInstant)
                .orElse(Instant.MAX);
    }
}
