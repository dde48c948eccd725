package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.settings.flags.Constraints;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.KeyNames;
import dev.quoin.settings.flags.Protections;
import dev.quoin.settings.flags.Settings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The checks that etcd makes of its settings before it starts, in its order and its words. */
final class Validation {
    static final String ADVERTISE_REQUIRED =
            "--advertise-client-urls is required when --listen-client-urls is set explicitly";

    /** The others, such as {@code ETCD_CA_CERT} and {@code ETCD_CLIENT_CERT_PATH}, are what scripts use for their clients. */
    private static final String LONG_VARIABLE = "ETCD_(?!CLIENT_CA_).{12,}(?<!_PATH)";

    private final Settings settings;

    Validation(Settings settings) {
        this.settings = settings;
    }

    void check() throws Refusal {
        logging();
        Constraints constraints = new Constraints(settings);
        try {
            constraints.listeners();
            constraints.bootstrap();
            constraints.timing();
            advertising();
            constraints.compaction();
            constraints.leaseCheckpoints();
            constraints.compactionHashes();
            constraints.tlsVersions();
            constraints.tracing();
            constraints.v2Api();
        } catch (FlagValueException e) {
            throw refusal(String.valueOf(e.getMessage()));
        }
    }

    /** Refuses what etcd would start with, although a protection that the settings name is not in force. */
    void protections(boolean proxy) throws Refusal {
        Protections protections = new Protections(settings);
        try {
            protections.clients(proxy);
            if (!proxy) {
                protections.peers();
            }
        } catch (FlagValueException e) {
            throw refusal(String.valueOf(e.getMessage()));
        }
    }

    /** Refuses a variable that is no flag's, but resembles that of a protection which is not set. */
    void misspeltVariables(Map<String, String> variables) throws Refusal {
        for (Map.Entry<String, String> variable : new TreeMap<>(variables).entrySet()) {
            String name = variable.getKey();
            Flag flag = name.matches(LONG_VARIABLE)
                    ? KeyNames.resembled(settings.table(), name).orElse(null)
                    : null;
            if (flag != null
                    && !name.equals(flag.variable())
                    && Protections.asksInText(flag, variable.getValue())
                    && !settings.isExplicit(flag.name())) {
                throw refusal(name + " is no variable of a flag; write " + flag.variable() + ", or unset it");
            }
        }
    }

    private void advertising() throws Refusal {
        if (!settings.list("listen-client-urls").isEmpty()
                && settings.list("advertise-client-urls").isEmpty()
                && !ProxyMode.mayBeProxy(settings)) {
            throw refusal(ADVERTISE_REQUIRED);
        }
    }

    private void logging() throws Refusal {
        String logger = settings.text("logger");
        if (logger.equals("capnslog")
                && settings.isLevelChosen()
                && !settings.level().hasCapnslog()) {
            throw refusal("--logger=capnslog is removed in v3.5");
        }
        if (!logger.equals("zap") && !logger.equals("capnslog")) {
            throw refusal("unknown logger option " + Quoted.text(logger));
        }
        List<String> outputs = settings.list("log-outputs");
        if (outputs.size() > 1 && outputs.contains("default")) {
            throw refusal("multi logoutput for \"default\" is not supported yet");
        }
        if (LogLevel.named(settings.text("log-level")).isEmpty() && !settings.isOn("debug")) {
            throw refusal("--log-level has the unknown level " + Quoted.text(settings.text("log-level"))
                    + "; use debug, info, warn, error, panic or fatal");
        }
        String format = settings.text("log-format");
        if (!format.equals("json") && !format.equals("console")) {
            throw refusal("unknown log format: " + format + ", supported values json, console");
        }
    }

    private static Refusal refusal(String reason) {
        return new Refusal(Form.VERIFY, reason);
    }
}
