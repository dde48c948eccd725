package dev.quoin.ctl.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.common.file.AtomicFile;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.SigningKeys;
import dev.quoin.os.FileModes;
import dev.quoin.shell.commands.QuoinCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quoin deploy}. */
@Command(
        name = "deploy",
        description = {
            "Rolls bundles, configurations and the storage engine out to a whole cluster.",
            "It connects to --endpoints. The members need --deploy-public-keys; if authentication is enabled, --user must have the root role."
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class DeployCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Command(
            name = "keygen",
            description = "Generates the key pair with which deployments are signed and verified.",
            mixinStandardHelpOptions = true)
    void keygen(
            @Option(
                            names = "--signing-key",
                            paramLabel = "FILE",
                            defaultValue = "deploy.key",
                            description = "File to write the private key to. Default: deploy.key.")
                    Path signingKey,
            @Option(
                            names = "--public-key",
                            paramLabel = "FILE",
                            description = "File to write the public key to. Default: the private key's name with .pub.")
                    @Nullable
                    Path given)
            throws IOException, CommandException, GeneralSecurityException {
        Path publicKey = given != null ? given : Path.of(signingKey.toString().replaceFirst("\\.key$", "") + ".pub");
        if (signingKey
                .toAbsolutePath()
                .normalize()
                .equals(publicKey.toAbsolutePath().normalize())) {
            throw new CommandException("--signing-key and --public-key must be two different files");
        }
        for (Path file : List.of(signingKey, publicKey)) {
            if (Files.exists(file)) {
                throw new CommandException(file + " exists; to make another key, give --signing-key with a new name");
            } else if (!Files.isDirectory(file.toAbsolutePath().resolveSibling("."))) {
                throw new CommandException(file + " must be in a directory that exists");
            }
        }
        KeyPair pair = KeyPairGenerator.getInstance(SigningKeys.ALGORITHM).generateKeyPair();
        String encoded = Base64.getEncoder().encodeToString(pair.getPublic().getEncoded());
        writePem(
                signingKey,
                "PRIVATE KEY",
                Base64.getEncoder().encodeToString(pair.getPrivate().getEncoded()),
                FileModes.ownerOnlyFile(signingKey));
        writePem(publicKey, "PUBLIC KEY", encoded);
        out().println(
                        isJson()
                                ? "{\"publicKey\":\"" + encoded + "\"}"
                                : "Wrote " + signingKey + " and " + publicKey + ". Whoever has " + signingKey
                                        + " can run code on the members.\n"
                                        + "Start each member with the path of a copy of " + publicKey
                                        + ", or with the key itself:\n  --deploy-public-keys=" + encoded);
    }

    private static void writePem(Path file, String type, String base64, FileAttribute<?>... attributes)
            throws IOException {
        String text = "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
        AtomicFile.write(
                file,
                file.resolveSibling("." + file.getFileName() + ".part"),
                channel -> Channels.newOutputStream(channel).write(text.getBytes(UTF_8)),
                attributes);
    }

    @Command(
            name = "apply",
            description = {
                "Makes all members run what a file names, one member at a time.",
                "It first shows and checks the changes. If they fail on a member, all members return to what they ran."
            },
            mixinStandardHelpOptions = true)
    void apply(
            @Parameters(
                            paramLabel = "FILE",
                            description =
                                    "YAML file with the fields bundles, configurations, required-filters, engine, trial and samples.")
                    Path path,
            @Option(
                            names = "--yes",
                            description =
                                    "At a terminal, do not ask before removing a bundle or a required filter that the file lacks.")
                    boolean yes,
            @Mixin RolloutOptions options,
            @Mixin ClusterOptions cluster)
            throws IOException, CommandException, DeployException, InterruptedException {
        DeploymentFile file = DeploymentFile.read(path);
        PrivateKey key = SigningKeys.privateKey(options.signingKey);
        try (DeployClient client = new DeployClient(cluster)) {
            BufferedReader terminal = !yes && Boolean.getBoolean("quoin.terminal")
                    ? new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()))
                    : null;
            new RolloutRun(client, options, key, progress()).apply(file, terminal);
            printResult(client);
        }
    }

    @Command(
            name = "rollback",
            description =
                    "Returns to the last deployment that differed, also during a rollout. It needs only a quorum.",
            mixinStandardHelpOptions = true)
    void rollback(
            @Option(
                            names = "--skip-failed",
                            description = "After a failed deployment, take back the one before it, which is in force.")
                    boolean skipFailed,
            @Mixin RolloutOptions options,
            @Mixin ClusterOptions cluster)
            throws IOException, CommandException, DeployException, InterruptedException {
        PrivateKey key = SigningKeys.privateKey(options.signingKey);
        try (DeployClient client = new DeployClient(cluster)) {
            new RolloutRun(client, options, key, progress()).rollback(skipFailed);
            printResult(client);
        }
    }

    @Command(
            name = "status",
            description = "Shows the deployment, and each member's progress and differences.",
            mixinStandardHelpOptions = true)
    int status(
            @Option(
                            names = "--check",
                            description = "Exit with 1 unless every member runs what is in force, and no plugin fails.")
                    boolean check,
            @Mixin ClusterOptions cluster)
            throws CommandException, DeployException, InterruptedException {
        try (DeployClient client = new DeployClient(cluster)) {
            StatusText status = new StatusText(client.status(true));
            if (isJson()) {
                out().println(status.json());
            } else {
                status.print(out());
            }
            return !check || status.isHealthy() ? 0 : 1;
        }
    }

    private void printResult(DeployClient client) throws DeployException, InterruptedException {
        if (isJson()) {
            out().println(new StatusText(client.status(true)).json());
        }
    }

    private PrintWriter progress() {
        return isJson() ? spec.commandLine().getErr() : out();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private boolean isJson() {
        return spec.root().userObject() instanceof QuoinCommand quoin && quoin.isJson();
    }
}
