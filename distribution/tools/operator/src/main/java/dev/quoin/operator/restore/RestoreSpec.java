package dev.quoin.operator.restore;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.SpecFields;
import dev.quoin.operator.storage.Location;
import org.jspecify.annotations.Nullable;

/** A validated spec of an {@link EtcdRestore}. */
record RestoreSpec(String cluster, Location location, long revisionBump) {
    private static final long DEFAULT_BUMP = 1_000_000_000;
    private static final long BUMP_MAX = 1_000_000_000_000L;

    static RestoreSpec parse(@Nullable JsonNode json) throws InvalidSpecException {
        SpecFields spec = SpecFields.of(json);
        long bump = spec.number("revisionBump", BUMP_MAX);
        return new RestoreSpec(
                cluster(json), Location.parse(spec, "backupStorageType"), bump == 0 ? DEFAULT_BUMP : bump);
    }

    static String cluster(@Nullable JsonNode json) throws InvalidSpecException {
        SpecFields reference = SpecFields.of(json).object("etcdCluster");
        if (reference.name("name").isEmpty()) {
            throw reference.invalid("name", "is required");
        }
        return reference.name("name");
    }
}
