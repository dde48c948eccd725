package dev.quoin.karaf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** What the host's configurations say about directories and features. */
record Configurations(ConfigurationAdmin admin) {
    /** The features that are no part of {@code quoin}, each with the configuration without which it does nothing. */
    private static final Map<String, String> OPTIONAL_FEATURES = Map.of(
            "quoin-oidc", "(&(service.pid=dev.quoin.member)(oidc-issuers=*))",
            "quoin-deploy", "(&(service.pid=dev.quoin.member)(deploy-public-keys=*))",
            "quoin-singleton", "(service.pid=dev.quoin.singleton)",
            "quoin-cluster-config", "(service.pid=dev.quoin.config)",
            "quoin-rsa-discovery", "(service.pid=dev.quoin.rsa.discovery)");

    /** The optional features that have a configuration. */
    Set<String> features() throws IOException {
        Set<String> names = new TreeSet<>();
        for (Map.Entry<String, String> feature : OPTIONAL_FEATURES.entrySet()) {
            if (!matching(feature.getValue()).isEmpty()) {
                names.add(feature.getKey());
            }
        }
        return names;
    }

    /** The values of a key in the configurations that match a filter, as Karaf sees them once variables are replaced. */
    List<Path> directories(String filter, String key) throws IOException {
        return matching("(&" + filter + "(" + key + "=*))").stream()
                .map(found -> Path.of(
                        String.valueOf(found.getProcessedProperties(null).get(key))))
                .toList();
    }

    private List<Configuration> matching(String filter) throws IOException {
        try {
            Configuration[] found = admin.listConfigurations(filter);
            return found == null ? List.of() : List.of(found);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
