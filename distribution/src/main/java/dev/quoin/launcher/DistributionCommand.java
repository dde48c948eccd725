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
import java.util.stream.Stream;

/** {@code bin/quoin-distribution}: writes a distribution of fewer features, or with bundles of one's own. */
public final class DistributionCommand {
    private static final String USAGE = """
            Usage: quoin-distribution [--features NAME,...] [--tools NAME,...] [--native-crypto true|false]
                                      [--bundle JAR|DIRECTORY]... [--include FILE,...] --output NAME.tar.gz

            Writes a tarball of this distribution with only the bundles of the features chosen. Of the files that are
            not the release's own, it packs etc/*.cfg and features/*.xml, and names those that it leaves out.

              --features   the features to include, by their names in features/*.xml; -NAME leaves out one bundle, as in -wal
                           (default: QUOIN_FEATURES if it is set, otherwise etc/features.cfg)
              --tools      the tools to include: all (default), none, or a list of etcdctl, etcdutl, etcdhelper, quoin,
                           quoin-distribution, etcd-local-cluster and etcd-operator
              --native-crypto
                           true (the default), or false to leave out the native cryptography library;
                           TLS then uses the JVM's own providers
              --bundle     a bundle to add, or a directory of bundles; they become the feature "own";
                           a bundle with the symbolic name of a packed one replaces it
              --include    further files to pack, whatever they hold, by their paths in the distribution, as in etc/ca.pem
              --output     the tarball to write; its top-level directory is NAME
              --from       the directory of the unpacked distribution to copy from (default: this distribution)
            """;

    private Path from;
    private String features;
    private String tools = "all";
    private boolean nativeCrypto = true;
    private final List<Path> added = new ArrayList<>();
    private final List<String> included = new ArrayList<>();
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
            int equals = name.indexOf('=');
            if (equals > 0) {
                option(name.substring(0, equals)).take(name.substring(equals + 1));
                continue;
            }
            Option option = option(name);
            if (++i == arguments.length) {
                throw new Refusal(Form.USAGE, name + " needs a value");
            }
            option.take(arguments[i]);
        }
        return true;
    }

    private interface Option {
        void take(String value) throws Refusal;
    }

    private Option option(String name) throws Refusal {
        return switch (name) {
            case "--features" -> value -> features = value;
            case "--tools" -> value -> tools = value;
            case "--native-crypto" -> value -> nativeCrypto = parseBoolean(name, value);
            case "--bundle" -> value -> added.add(Path.of(value));
            case "--include" ->
                value -> Stream.of(value.split(",", -1))
                        .map(String::strip)
                        .filter(file -> !file.isEmpty())
                        .forEach(included::add);
            case "--output" -> value -> output = Path.of(value);
            case "--from" -> value -> from = Path.of(value);
            default -> throw new Refusal(Form.USAGE, "unknown option " + name);
        };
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
        CustomDistribution.Contents contents = new CustomDistribution(
                        from, chosen, ownBundles(out), new ToolSelection(from, tools), nativeCrypto, included)
                .write(output);
        contents.configurations()
                .forEach(name -> out.println("packed " + name + ", which everybody who gets the tarball can read"));
        contents.leftOut().forEach(name -> out.println("left out " + name));
        if (!contents.leftOut().isEmpty()) {
            out.println("to pack a file that was left out, name it in --include");
        }
        try {
            out.println("wrote " + output + ": " + contents.bundles() + " bundles, " + Files.size(output) + " bytes");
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
