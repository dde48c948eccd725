package dev.quoin.launcher.flags;

import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Protections;
import dev.quoin.settings.flags.Settings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The flags and variables that stand beside {@code --config-file}. etcd ignores them all. Quoin's own flags count, so that etcd's
 * file can stay as it is, and one of the {@link Protections} is refused unless the file says the same.
 */
final class BesideFile {
    private static final String OWN_GROUP = "Quoin";
    private static final Set<String> OWN_IN_OTHER_GROUPS = Set.of(
            "max-client-connections",
            "v2-quota-bytes",
            "auth-audit-log",
            "authenticator-allow-root",
            "oidc-issuers",
            "enable-console");

    private final Settings settings;
    private final Set<String> onCommandLine;
    private final Map<Flag, Object> values = new LinkedHashMap<>();

    private BesideFile(Settings settings) {
        this.settings = settings;
        this.onCommandLine = Set.copyOf(settings.explicit());
    }

    /** Takes the command line's values out of the settings, which are then ready for the file. */
    static BesideFile take(Settings settings, Map<String, String> variables, LaunchLog log) throws Refusal {
        BesideFile beside = new BesideFile(settings);
        Map<String, String> heeded = new HashMap<>();
        for (Flag flag : settings.table().all()) {
            String value = variables.getOrDefault(flag.variable(), "");
            if (!value.isEmpty() && (isOwn(flag) || Protections.asksInText(flag, value))) {
                heeded.put(flag.variable(), value);
            }
        }
        new Environment(heeded, settings, log).apply();
        for (String name : List.copyOf(settings.explicit())) {
            beside.values.put(settings.table().get(name), settings.value(name));
            settings.forget(name);
        }
        return beside;
    }

    /** Adds Quoin's own flags to what the file has set. */
    void apply(String file) throws Refusal {
        for (Map.Entry<Flag, Object> entry : values.entrySet()) {
            Flag flag = entry.getKey();
            Object value = entry.getValue();
            String given = onCommandLine.contains(flag.name()) ? "--" + flag.name() : flag.variable();
            if (isOwn(flag) && !settings.isExplicit(flag.name())) {
                settings.give(flag, value);
            } else if (isOwn(flag) && !value.equals(settings.value(flag))) {
                throw new Refusal(
                        Form.VERIFY, given + " contradicts " + flag.key() + " in " + file + "; remove one of them");
            } else if (Protections.asks(flag, value)
                    && !value.equals(settings.value(flag))
                    && !new Protections(settings).isImplied(flag)) {
                throw new Refusal(
                        Form.VERIFY,
                        given + " has no effect beside --config-file; remove it, and write "
                                + ConfigFile.nested(flag.key()) + " in " + file);
            }
        }
    }

    private static boolean isOwn(Flag flag) {
        return flag.group().equals(OWN_GROUP) || OWN_IN_OTHER_GROUPS.contains(flag.name());
    }
}
