package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Settings;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads the {@code ETCD_*} environment variables, each of which stands for a flag. */
final class Environment {
    private static final String PREFIX = "ETCD_";
    private static final String MASK = "***";
    private static final String VERSION = "ETCD_VERSION";

    private final Map<String, String> variables;
    private final Settings settings;
    private final LaunchLog log;

    Environment(Map<String, String> variables, Settings settings, LaunchLog log) {
        // Sorted, so that of several conflicts the same one is always named.
        this.variables = new TreeMap<>(variables);
        this.settings = settings;
        this.log = log;
    }

    /**
     * Takes the variables into the settings. A variable whose flag is on the command line is a conflict, even an empty
     * one, except in etcd 3.3, where the flag wins; else empty ones count as absent.
     */
    void apply() throws Refusal {
        Map<String, Flag> flags = new HashMap<>();
        for (Flag flag : settings.table().all()) {
            flags.put(flag.variable(), flag);
        }
        Refusal invalid = null;
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            if (variable.getKey().startsWith(PREFIX)) {
                Refusal refusal = apply(flags.get(variable.getKey()), variable.getKey(), variable.getValue());
                invalid = refusal == null ? invalid : refusal;
            }
        }
        if (invalid != null) {
            throw invalid;
        }
    }

    /** Reads only the compatibility level, without logging, for {@code --version}. */
    void applyLevel() throws Refusal {
        for (Flag flag : settings.table().all()) {
            String value = variables.getOrDefault(flag.variable(), "");
            if (flag.name().equals("compatibility-level") && !settings.isExplicit(flag.name()) && !value.isEmpty()) {
                Refusal refusal = give(flag, value);
                if (refusal != null) {
                    throw refusal;
                }
            }
        }
    }

    /** Returns the error for an invalid value, which is thrown only after all variables have been read. */
    private @Nullable Refusal apply(@Nullable Flag flag, String key, String value) throws Refusal {
        if (flag != null && settings.isExplicit(flag.name())) {
            if (settings.readsAs33()) {
                log.shadowedVariable(key);
                return null;
            }
            log.conflictingVariable(key);
            throw new Refusal(Refusal.Form.TOLD, key);
        }
        if (flag == null || value.isEmpty() || key.equals(VERSION)) {
            // It may be anything, such as a misspelled name for a password.
            log.unknownVariable(key, value.isEmpty() ? "" : MASK);
            return null;
        }
        Refusal refusal = give(flag, value);
        if (refusal == null) {
            log.usedVariable(key, shown(flag.name(), value));
        }
        return refusal;
    }

    /** Masks the secret in a flag's value. The log itself masks the credentials of URLs that have a scheme. */
    private static String shown(String flag, String value) {
        // auth-token names a kind of token and the files of its keys.
        if (flag.endsWith("-password") || (flag.endsWith("-token") && !flag.equals("auth-token"))) {
            return MASK;
        } else if (flag.endsWith("-user")) {
            return value.replaceFirst("(?s):.*", ":" + MASK);
        } else if (flag.equals("discovery-proxy")) {
            return value.replaceFirst("(?s)^(\\w+://)?.*@", "$1" + MASK + "@");
        }
        // The path of a discovery URL is its token.
        return flag.equals("discovery") ? value.replaceFirst("(?s)(?<![:/])/.+", "/" + MASK) : value;
    }

    private @Nullable Refusal give(Flag flag, String value) {
        try {
            settings.give(flag, value);
            return null;
        } catch (FlagValueException e) {
            return new Refusal(
                    Refusal.Form.VERIFY,
                    "invalid value " + Quoted.text(value) + " for " + flag.variable() + ": " + e.getMessage());
        }
    }
}
