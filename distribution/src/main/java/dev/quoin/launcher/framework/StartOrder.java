package dev.quoin.launcher.framework;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.osgi.framework.Bundle;

/** The bundles in the order in which they are started, with their start levels. */
public final class StartOrder {
    /** The start level of the member's core bundles in the features file. */
    private static final int APPLY_PATH = 20;

    /** The start level of bundles that are optional for the member, and so must start before it. */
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

    /** Selects the member's core and optional bundles, keeping their order. */
    public List<Bundle> applyPath(List<Bundle> some) {
        return some.stream().filter(this::isApplyPath).toList();
    }

    /** Selects the bundles that {@link #applyPath} leaves out. */
    public List<Bundle> others(List<Bundle> some) {
        return some.stream().filter(bundle -> !isApplyPath(bundle)).toList();
    }

    private boolean isApplyPath(Bundle bundle) {
        int level = level(bundle);
        return level == APPLY_PATH || level == OPTIONAL_PARTS;
    }
}
