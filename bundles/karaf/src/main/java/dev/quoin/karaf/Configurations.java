package dev.quoin.karaf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** What the host's configurations say about directories. */
record Configurations(ConfigurationAdmin admin) {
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
