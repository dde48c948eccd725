package dev.quoin.launcher.framework;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.osgi.framework.Bundle;

/** The bundles in the order in which they are started, with their start levels. */
public final class StartOrder {
    /** What the member is made of: see features.xml. */
    private static final int APPLY_PATH = 20;

    /** Parts that the member would start without, if they came later. */
    private static final int OPTIONAL_PARTS = 19;

    private final Map<Bundle, Integer> levels = new LinkedHashMap<>();

    public void add(Bundle bundle, int level) {
        levels.put(bundle, level);
    }

    public List<Bundle> bundles() {
        return new ArrayList<>(levels.keySet());
    }

    /** 0 for a bundle that was installed after the start. */
    public int level(Bundle bundle) {
        return levels.getOrDefault(bundle, 0);
    }

    /** Those of the member, in the same order. */
    public List<Bundle> applyPath(List<Bundle> some) {
        return some.stream().filter(this::isApplyPath).toList();
    }

    /** Those that are not the member's. */
    public List<Bundle> others(List<Bundle> some) {
        return some.stream().filter(bundle -> !isApplyPath(bundle)).toList();
    }

    private boolean isApplyPath(Bundle bundle) {
        int level = level(bundle);
        return level == APPLY_PATH || level == OPTIONAL_PARTS;
    }
}
