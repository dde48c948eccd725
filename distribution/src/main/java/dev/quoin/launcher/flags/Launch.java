package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** Turns arguments and environment variables into a validated {@link Plan}, or into a message and an exit status. */
public final class Launch {
    /** The key of the member's configuration that says that it runs neither in an application nor in an OSGi container. */
    public static final String STANDALONE = "standalone";

    /** Everything needed to start a framework. {@code logging} configures the log inside the framework. */
    public record Plan(
            Settings settings,
            Map<String, Map<String, Object>> configurations,
            LogSettings logging,
            String loggerLevels,
            LaunchLog log) {

        /** Writes the properties that the framework's log reads. */
        public void loggingTo(Properties properties) {
            logging.to(properties);
            properties.setProperty(LogSettings.LOGGER_LEVELS, loggerLevels);
        }
    }

    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> variables;
    private final LaunchLog.Opener opener;
    private final Settings settings = new Settings(FlagTable.load());
    private LaunchLog log;
    private int status;
    private String reason = "";

    public Launch(PrintStream out, PrintStream err, Map<String, String> variables, LaunchLog.Opener opener)
            throws IOException {
        this.out = out;
        this.err = err;
        this.variables = variables;
        this.opener = opener;
        this.log = LaunchLog.early(opener, settings, variables);
    }

    /** The exit status if there is no plan. */
    public int status() {
        return status;
    }

    /** Why there is no plan; empty where nothing went wrong. */
    public String reason() {
        return reason;
    }

    /** Returns empty if the process is to exit at once: after help, the version, or an error. */
    public Optional<Plan> plan(List<String> arguments) throws IOException {
        try {
            return read(arguments) ? Optional.of(checked()) : Optional.empty();
        } catch (Refusal refusal) {
            tell(refusal);
            return Optional.empty();
        }
    }

    private boolean read(List<String> arguments) throws Refusal, IOException {
        if (namesLevel33(arguments)) {
            settings.readAs33();
        }
        CommandLine commandLine = new CommandLine(settings);
        commandLine.parse(arguments);
        if (commandLine.isHelpAsked()) {
            err.print(Usage.SHORT);
            out.print(Usage.help(settings.table()));
            return false;
        }
        log = LaunchLog.early(opener, settings, variables);
        commandLine.ignored().forEach(log::unsupportedFlag);
        if (!commandLine.positional().isEmpty()) {
            throw new Refusal(Form.VERIFY, "'" + commandLine.positional().get(0) + "' is not a valid flag");
        }
        if (settings.isOn("version")) {
            new Environment(variables, settings, log).applyLevel();
            out.print(Usage.version(settings.level(), Build.release(), Build.revision()));
            return false;
        }
        String file = settings.text("config-file");
        file = file.isEmpty() ? variables.getOrDefault("ETCD_CONFIG_FILE", "") : file;
        if (file.isEmpty()) {
            new Environment(variables, settings, log).apply();
        }
        return file.isEmpty() || readFile(file);
    }

    private boolean namesLevel33(List<String> arguments) {
        String level = variables.getOrDefault("ETCD_COMPATIBILITY_LEVEL", "");
        for (int i = 0; i < arguments.size(); i++) {
            String[] parts = arguments.get(i).split("=", 2);
            if (parts[0].matches("--?compatibility-level")) {
                level = parts.length == 2 ? parts[1] : arguments.get(Math.min(i + 1, arguments.size() - 1));
            }
        }
        return level.equals("3.3");
    }

    private boolean readFile(String file) throws Refusal {
        log.configFile(file);
        BesideFile beside = BesideFile.take(settings, variables, log);
        for (ConfigFile.Warning warning : new ConfigFile(Path.of(file), settings).read()) {
            log.write(LogLevel.WARN, warning.message(), "key", warning.key());
        }
        beside.apply(file);
        settings.replace("config-file", file);
        return true;
    }

    private Plan checked() throws Refusal, IOException {
        Completion completion = new Completion(settings, log);
        new CaFiles(settings).refuseAtLaterLevels();
        completion.drop();
        new Normalization(settings, log).apply();
        if (settings.text("config-file").isEmpty()) {
            completion.completeCommandLine();
        }
        completion.complete();
        new Validation(settings).check();
        PackageLogLevels packages = packageLevels();
        LogSettings chosen = LogChoice.of(settings);
        LogSettings choice = packages.others().map(chosen::withLevel).orElse(chosen);
        openLog(packages.launcher().map(choice::withLevel).orElse(choice));
        new Completion(settings, log).nameMember();
        boolean proxy = ProxyMode.isProxy(settings);
        if (!proxy) {
            new InitialCluster(settings).check(Path.of(settings.text("data-dir")));
        }
        TlsFiles.ofPeers(settings, log).check();
        TlsFiles.ofClients(settings, log).check();
        new CaFiles(settings).dropWhatDemandsNothing();
        new Validation(settings).protections(proxy);
        new Validation(settings).misspeltVariables(variables);
        new CaFiles(settings).translate();
        return new Plan(settings, new Configurations(settings).build(), choice, packages.loggerLevels(), log);
    }

    private PackageLogLevels packageLevels() {
        try {
            return PackageLogLevels.parse(settings.text("log-package-levels"));
        } catch (FlagValueException e) {
            log.write(
                    LogLevel.WARN,
                    "couldn't parse log level string: " + e.getMessage() + ", continuing with default levels");
            return PackageLogLevels.NONE;
        }
    }

    private void openLog(LogSettings choice) throws Refusal {
        try {
            log = LaunchLog.of(opener, choice);
        } catch (IOException e) {
            throw new Refusal(Form.VERIFY, "couldn't open sink: " + e.getMessage());
        }
    }

    private void tell(Refusal refusal) {
        status = refusal.status();
        reason = refusal.reason();
        switch (refusal.form()) {
            case USAGE -> {
                err.println(refusal.reason());
                err.print(Usage.SHORT);
            }
            case VERIFY -> log.failedCheck(refusal.reason());
            case FATAL -> log.fatal(refusal.reason());
            case RAW -> err.println(refusal.reason());
            case TOLD -> log.write(LogLevel.DEBUG, refusal.reason());
        }
    }
}
