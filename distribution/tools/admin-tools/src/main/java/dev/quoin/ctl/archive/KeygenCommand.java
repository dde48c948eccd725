package dev.quoin.ctl.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.common.file.AtomicFile;
import dev.quoin.ctl.CommandException;
import dev.quoin.os.FileModes;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "keygen",
        description = {
            "Generates a key pair for an encrypted archive.",
            "The archiver needs only the public key. Without the private key nothing can be restored."
        },
        mixinStandardHelpOptions = true)
final class KeygenCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--private-key",
            required = true,
            paramLabel = "FILE",
            description = "File to write the private key to, which is needed to read the archive.")
    private Path privateKey = Path.of("");

    @Option(
            names = "--public-key",
            required = true,
            paramLabel = "FILE",
            description = "File to write the public key to, with which 'archive run' encrypts.")
    private Path publicKey = Path.of("");

    @Option(
            names = "--rotate",
            description = "Add a new key to the existing private key file, and replace the public key file.")
    private boolean rotate;

    @Override
    public Integer call() throws IOException, CommandException {
        if (privateKey
                .toAbsolutePath()
                .normalize()
                .equals(publicKey.toAbsolutePath().normalize())) {
            throw new CommandException("--private-key and --public-key must be two different files");
        }
        for (Path file : List.of(privateKey, publicKey)) {
            if (!rotate && Files.exists(file)) {
                throw new CommandException(file + " exists; to add a key to a pair, give --rotate");
            }
            if (!Files.isDirectory(file.toAbsolutePath().resolveSibling("."))) {
                throw new CommandException(file + " must be in a directory that exists");
            }
        }
        if (Files.exists(publicKey)) {
            // Refuses to replace anything else, such as the private key of another pair.
            KeyFiles.publicKey(publicKey);
        }
        PrivateKeys keys = (rotate ? KeyFiles.privateKeys(privateKey) : PrivateKeys.NONE).withNewKey();
        // The private key first: no file must be encrypted with a key that was not kept.
        write(privateKey, keys.privateText(), "rw-------");
        write(publicKey, keys.publicText(), "rw-r--r--");
        spec.commandLine()
                .getOut()
                .println("Made the key " + PublicKey.parse(keys.publicText()).id() + ". Keep a copy of " + privateKey
                        + " away from the archive, and then " + (rotate ? "restart" : "start")
                        + " the archiver with --public-key=" + publicKey);
        return 0;
    }

    private static void write(Path file, String text, String permissions) throws IOException {
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        AtomicFile.write(
                target,
                target.resolveSibling("." + target.getFileName() + ".part"),
                out -> Channels.newOutputStream(out).write((text + "\n").getBytes(UTF_8)),
                FileModes.of(target, permissions));
        AtomicFile.syncDirectory(target.resolveSibling("."));
    }
}
