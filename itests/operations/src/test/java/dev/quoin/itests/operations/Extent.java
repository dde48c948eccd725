package dev.quoin.itests.operations;

import dev.quoin.itests.support.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** How much is tried: what CI has time for, or all of it with {@code -Dfull}. */
public final class Extent {
    private static final boolean FULL = Seeds.full();

    private Extent() {}

    /** The first ones, and the further ones too with {@code -Dfull}. */
    static List<String> of(List<String> first, List<String> further) {
        List<String> names = new ArrayList<>(first);
        if (FULL) {
            names.addAll(further);
        }
        return names;
    }

    /** What members are started with: the default heap with {@code -Dfull}, else a small one. */
    static Map<String, String> environment() {
        return FULL ? Map.of("QUOIN_HEAP", "") : Map.of("QUOIN_HEAP", "300m");
    }

    public static int of(int few, int many) {
        return FULL ? many : few;
    }
}
