package dev.quoin.server.config;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoNumbers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** etcd's {@code --feature-gates}: features by name, on or off. The launcher has validated the syntax. */
public record FeatureGates(Map<String, Boolean> gates) {

    private static final String ALL_ALPHA = "AllAlpha";
    private static final List<String> ALPHA = List.of(
            ALL_ALPHA,
            "CompactHashCheck",
            "InitialCorruptCheck",
            "LeaseCheckpoint",
            "LeaseCheckpointPersist",
            "SetMemberLocalAddr",
            "StopGRPCServiceOnDefrag");

    /** A gate with etcd's stage, {@code ALPHA} or {@code BETA}. */
    public record Gate(String name, String stage, boolean on) {}

    /** The gates of a level; none below 3.6. */
    public List<Gate> known(CompatibilityLevel level) {
        List<Gate> known = new ArrayList<>();
        if (level.atLeast(CompatibilityLevel.V3_6)) {
            ALPHA.forEach(name -> known.add(new Gate(name, "ALPHA", on(name, false))));
            known.add(new Gate("AllBeta", "BETA", gates.getOrDefault("AllBeta", false)));
            known.add(beta("TxnModeWriteWithSharedBuffer"));
        }
        if (level.atLeast(CompatibilityLevel.V3_7)) {
            known.add(new Gate("PriorityRequest", "ALPHA", on("PriorityRequest", false)));
            known.add(beta("FastLeaseKeepAlive"));
        }
        return known;
    }

    private Gate beta(String name) {
        return new Gate(name, "BETA", gates.getOrDefault(name, gates.getOrDefault("AllBeta", true)));
    }

    static FeatureGates parse(String text) {
        Map<String, Boolean> gates = new HashMap<>();
        for (String gate : text.split(",", -1)) {
            String[] parts = gate.strip().split("=", 2);
            if (parts.length == 2) {
                gates.put(parts[0].strip(), isTrue(parts[1].strip()));
            }
        }
        return new FeatureGates(Map.copyOf(gates));
    }

    private static boolean isTrue(String text) {
        try {
            return GoNumbers.bool(text);
        } catch (FlagValueException e) {
            return false;
        }
    }

    /**
     * Whether a feature that is off by default is on.
     *
     * @param flag the value of the flag that enabled it before 3.6
     */
    boolean on(String name, boolean flag) {
        return gates.getOrDefault(name, flag || gates.getOrDefault(ALL_ALPHA, false));
    }
}
