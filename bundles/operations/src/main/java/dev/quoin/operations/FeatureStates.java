package dev.quoin.operations;

import dev.quoin.api.operations.FeatureState;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;

/**
 * Lists the features from two framework properties that the launcher sets. In a Karaf container, which sets neither, it
 * lists the features that the installed bundles name in their manifests.
 */
final class FeatureStates {
    private static final String KNOWN = "quoin.features.known";
    private static final String INSTALLED = "quoin.features.installed";
    private static final String HEADER = "Quoin-Feature";

    private FeatureStates() {}

    static List<FeatureState> read(UnaryOperator<@Nullable String> property, List<Bundle> bundles) {
        String known = property.apply(KNOWN);
        if (known == null) {
            return named(bundles).stream()
                    .map(name -> new FeatureState(name, true))
                    .toList();
        }
        Set<String> installed = names(property.apply(INSTALLED));
        return names(known).stream()
                .map(name -> new FeatureState(name, installed.contains(name)))
                .toList();
    }

    private static Set<String> named(List<Bundle> bundles) {
        Set<String> names = new TreeSet<>();
        for (Bundle bundle : bundles) {
            String name = bundle.getHeaders("").get(HEADER);
            if (name != null) {
                names.add(name);
            }
        }
        return names;
    }

    private static Set<String> names(@Nullable String list) {
        Set<String> names = new TreeSet<>();
        if (list != null) {
            Arrays.stream(list.split(",", -1)).filter(name -> !name.isEmpty()).forEach(names::add);
        }
        return names;
    }
}
