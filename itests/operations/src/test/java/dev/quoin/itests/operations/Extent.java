package dev.quoin.itests.operations;

import dev.quoin.itests.support.Seeds;
import java.util.ArrayList;
import java.util.List;

/** How much is tried: what CI has time for, or all of it with {@code -Dfull}. */
final class Extent {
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
}
