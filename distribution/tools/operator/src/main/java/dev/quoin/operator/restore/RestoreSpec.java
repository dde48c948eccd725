package dev.quoin.operator.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hashing;
import dev.quoin.archiver.replay.Target;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.SpecFields;
import dev.quoin.operator.storage.Location;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A validated spec of an {@link EtcdRestore}.
 *
 * @param id {@code spec.id}, or else one that is derived from the name of the resource and the backup
 * @param encryptionSecret empty for a backup in the clear
 * @param revisionBump what is added to the revision; 0 if the spec leaves that to the operator
 * @param point the point of a continuous backup; null for a snapshot file
 * @param asOf the time whose versions of the bucket are read; null for the current ones
 */
record RestoreSpec(
        String id,
        String cluster,
        Location location,
        String encryptionSecret,
        long revisionBump,
        @Nullable Target point,
        @Nullable Instant asOf) {
    private static final long BUMP_MAX = 1_000_000_000_000L;
    private static final int DIGEST_CHARS = 12;

    /** What a derived ID begins with, and no {@code spec.id} can. */
    private static final String DERIVED = "~";

    static RestoreSpec of(EtcdRestore restore) throws InvalidSpecException {
        RestoreSpec spec = parse(restore.getSpec());
        if (!spec.id.isEmpty()) {
            return spec;
        }
        String id = DERIVED + digest(restore.getMetadata().getName() + "\n" + spec.backupDigest());
        return new RestoreSpec(
                id, spec.cluster, spec.location, spec.encryptionSecret, spec.revisionBump, spec.point, spec.asOf);
    }

    static boolean isDerived(String id) {
        return id.startsWith(DERIVED);
    }

    private static RestoreSpec parse(@Nullable JsonNode json) throws InvalidSpecException {
        SpecFields spec = SpecFields.of(json);
        if (!spec.text("id").matches("[\\w.-]{0,63}")) {
            throw spec.invalid("id", "must have at most 63 letters, digits, hyphens, underscores and dots");
        }
        long bump = spec.number("revisionBump", BUMP_MAX);
        int timeline = (int) spec.number("timeline", Integer.MAX_VALUE);
        Target point = point(spec);
        if (point == null && timeline != 0) {
            throw spec.invalid("timeline", "needs revision or time; time: latest is the end of the timeline");
        }
        return new RestoreSpec(
                spec.text("id"),
                cluster(json),
                Location.parse(spec, "backupStorageType"),
                spec.name("encryptionSecret"),
                bump,
                point == null ? null : point.in(timeline),
                asOf(spec, point));
    }

    private static @Nullable Instant asOf(SpecFields spec, @Nullable Target point) throws InvalidSpecException {
        if (spec.text("asOf").isEmpty()) {
            return null;
        }
        try {
            Instant time = OffsetDateTime.parse(spec.text("asOf")).toInstant();
            if (point != null
                    && point.kind() == Target.Kind.TIME
                    && Instant.ofEpochMilli(point.value()).isAfter(time)) {
                throw spec.invalid("time", "is after asOf; use latest, or an earlier time");
            }
            if (Location.parse(spec, "backupStorageType").type() == Location.Type.VOLUME) {
                throw spec.invalid(
                        "asOf", "needs a versioned bucket; to choose a point of a continuous backup, use time");
            }
            return time;
        } catch (DateTimeParseException e) {
            throw spec.invalid("asOf", "must be a time such as 2026-03-01T14:01:59Z");
        }
    }

    private static @Nullable Target point(SpecFields spec) throws InvalidSpecException {
        long revision = spec.number("revision", Long.MAX_VALUE);
        String time = spec.text("time");
        if (time.isEmpty()) {
            return revision == 0 ? null : new Target(Target.Kind.REVISION, revision);
        }
        if (revision != 0) {
            throw spec.invalid("time", "cannot be given together with revision");
        }
        try {
            return time.equals("latest")
                    ? Target.LATEST
                    : new Target(
                            Target.Kind.TIME,
                            OffsetDateTime.parse(time).toInstant().toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException e) {
            throw spec.invalid("time", "must be latest, or a time such as 2026-03-01T14:01:59Z");
        }
    }

    /** Tells the backups and points apart that one {@code id} is used for. Clusters store it, so it must not change. */
    String backupDigest() {
        String text = location.path(location.key())
                + (point == null ? "" : "\n" + point.kind() + " " + point.value() + " " + point.timeline())
                + (asOf == null ? "" : "\n" + asOf);
        return digest(text);
    }

    private static String digest(String text) {
        return Hashing.sha256().hashString(text, UTF_8).toString().substring(0, DIGEST_CHARS);
    }

    /** The same backup, at exactly the entry that was verified. */
    RestoreSpec at(RestoreStatus.Plan plan) {
        Long index = plan.backupIndex();
        int timeline = Objects.requireNonNullElse(plan.backupTimeline(), 0);
        return new RestoreSpec(
                id,
                cluster,
                location,
                encryptionSecret,
                revisionBump,
                index == null ? null : new Target(Target.Kind.INDEX, index, timeline),
                asOf);
    }

    static String cluster(@Nullable JsonNode json) throws InvalidSpecException {
        SpecFields reference = SpecFields.of(json).object("etcdCluster");
        if (reference.name("name").isEmpty()) {
            throw reference.invalid("name", "is required");
        }
        return reference.name("name");
    }
}
