package dev.quoin.config;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** The PIDs that a signed deployment configures. No key may take their place, since anybody with write permission can put one. */
record DeployedPids(Set<String> pids) {
    /** The bundle {@code deploy} marks its configurations with this property. */
    private static final String FILTER = "(.quoin.deploy=*)";

    static DeployedPids read(ConfigurationAdmin admin) throws IOException {
        try {
            return new DeployedPids(Stream.ofNullable(admin.listConfigurations(FILTER))
                    .flatMap(Stream::of)
                    .map(Configuration::getPid)
                    .collect(Collectors.toSet()));
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns a PID without its target and its factory configuration's name. */
    static String base(String pid) {
        return pid.split("[|~]", 2)[0];
    }

    /** Returns whether a component could get this PID in place of a deployed one. Another instance of a deployed factory is free. */
    boolean outrank(String pid) {
        boolean instance = pid.contains("~") && !pid.contains("|");
        return pids.contains(pid)
                || pids.stream()
                        .anyMatch(
                                deployed -> base(deployed).equals(base(pid)) && !(instance && deployed.contains("~")));
    }
}
