package dev.quoin.launcher;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.packaging.CustomDistribution;
import dev.quoin.launcher.packaging.OwnBundle;
import dev.quoin.launcher.packaging.ToolSelection;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code bin/quoin-distribution}: writes a distribution of fewer features, or with bundles of one's own. */
public final class DistributionCommand {
    private static final String USAGE = """
            Usage: quoin-distribution [--features NAME,...] [--tools NAME,...] [--native-crypto true|false]
                                      [--bundle JAR|DIRECTORY]... --output NAME.tar.gz

            Writes a tarball of this distribution with only the bundles of the features chosen.

              --features   the features to include, by their names in features/*.xml; -NAME leaves out one bundle, as in -wal
                           (default: QUOIN_FEATURES if it is set, otherwise etc/features.cfg)
              --tools      the tools to include: all (default), none, or a list of etcdctl, etcdutl, etcdhelper, quoin,
                           quoin-distribution, etcd-local-cluster and etcd-operator
              --native-crypto
                           true (the default), or false to leave out the native cryptography library;
                           TLS then uses the JVM's own providers
              --bundle     a bundle to add, or a directory of bundles; they become the feature "own";
                           a bundle with the symbolic name of a packed one replaces it
              --output     the tarball to write; its top-level directory is NAME
              --from       the directory of the unpacked distribution to copy from (default: this distribution)
            """;

    private Path from;
    private String features;
    private String tools = "all";
    private boolean nativeCrypto = true;
    private final List<Path> added = new ArrayList<>();
    private Path output = Path.of("");

    private DistributionCommand(Map<String, String> environment) {
        from = Path.of(System.getProperty("quoin.home", "."));
        features = environment.getOrDefault("QUOIN_FEATURES", "");
    }

    public static void main(String[] arguments) {
        int status = run(arguments, System.getenv(), System.out, System.err);
        if (status != 0) {
            System.exit(status);
        }
    }

    /** Returns the exit status: 0 for success, 1 for a failure, 2 for an invalid command line. */
    public static int run(String[] arguments, Map<String, String> environment, PrintStream out, PrintStream errors) {
        try {
            DistributionCommand command = new DistributionCommand(environment);
            if (!command.read(arguments)) {
                out.print(USAGE);
                return 0;
            }
            command.write(out);
            return 0;
        } catch (Refusal refusal) {
            errors.println("quoin-distribution: " + refusal.reason());
            if (refusal.form() == Form.USAGE) {
                errors.print(USAGE);
            }
            return refusal.status();
        }
    }

    /** Returns false if help was requested. */
    private boolean read(String[] arguments) throws Refusal {
        for (int i = 0; i < arguments.length; i++) {
            String name = arguments[i];
            if (name.equals("--help") || name.equals("-h")) {
                return false;
            }
            String value;
            int equals = name.indexOf('=');
            if (equals > 0) {
                value = name.substring(equals + 1);
                name = name.substring(0, equals);
            } else if (++i < arguments.length) {
                value = arguments[i];
            } else {
                throw new Refusal(Form.USAGE, name + " needs a value");
            }
            take(name, value);
        }
        return true;
    }

    private void take(String name, String value) throws Refusal {
        switch (name) {
            case "--features" -> features = value;
            case "--tools" -> tools = value;
            case "--native-crypto" -> nativeCrypto = parseBoolean(name, value);
            case "--bundle" -> added.add(Path.of(value));
            case "--output" -> output = Path.of(value);
            case "--from" -> from = Path.of(value);
            default -> throw new Refusal(Form.USAGE, "unknown option " + name);
        }
    }

    private static boolean parseBoolean(String name, String value) throws Refusal {
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new Refusal(Form.USAGE, name + " must be true or false, not \"" + value + "\"");
        };
    }

    private void write(PrintStream out) throws Refusal {
        if (output.toString().isEmpty()) {
            throw new Refusal(Form.USAGE, "--output is required; give the name of the tarball to write");
        }
        List<String> chosen = FeatureList.chosen(from, features);
        int bundles = new CustomDistribution(
                        from, chosen, ownBundles(out), new ToolSelection(from, tools), nativeCrypto)
                .write(output);
        try {
            out.println("wrote " + output + ": " + bundles + " bundles, " + Files.size(output) + " bytes");
        } catch (IOException e) {
            throw new Refusal(Form.RAW, "cannot read " + output + ": " + FailureText.of(e, output));
        }
    }

    private List<OwnBundle> ownBundles(PrintStream out) throws Refusal {
        List<OwnBundle> bundles = new ArrayList<>();
        for (Path place : added) {
            List<OwnBundle> found = OwnBundle.of(place);
            if (found.isEmpty()) {
                out.println("no bundles in " + place);
            }
            bundles.addAll(found);
        }
        return bundles;
    }
}
