package dev.quoin.ctl.peerca;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quoin.common.file.AtomicFile;
import dev.quoin.ctl.CommandException;
import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.x509.PeerCa;
import dev.quoin.os.FileModes;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quoin peer-ca}. */
@Command(
        name = "peer-ca",
        description = {
            "Makes and replaces the file of --peer-ca-key-file, with which members trust only each other.",
            "These commands run on any machine, and need no --data-dir."
        },
        mixinStandardHelpOptions = true)
public final class PeerCaCommand implements Runnable {
    private static final int DAYS_MAX = 36_500;
    private static final String SECRET = "rw-------";
    private static final String PUBLIC = "rw-r--r--";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "missing command");
    }

    @Command(
            name = "create",
            description = "Makes the file, with a new certificate authority (CA) and its private key.",
            mixinStandardHelpOptions = true)
    void create(@Parameters(paramLabel = "FILE", description = "The file to make.") Path file)
            throws IOException, GeneralSecurityException, CommandException {
        requireNew(file);
        PeerCa made = PeerCa.create(Instant.now());
        write(file.toAbsolutePath(), made.text(), SECRET);
        print("Made the CA " + made.ids().get(0) + ". Keep " + file
                + " secret, copy it to every member, and start them with --peer-ca-key-file.");
    }

    @Command(
            name = "rotate",
            description =
                    "Adds a new CA to the file. Members that have the result accept both the old file and the next.",
            mixinStandardHelpOptions = true)
    void rotate(@Parameters(paramLabel = "FILE", description = "The file to change.") Path file)
            throws IOException, GeneralSecurityException, CommandException {
        PeerCa rotated;
        try {
            rotated = PeerCa.read(file).withNew(Instant.now());
        } catch (GeneralSecurityException e) {
            throw new CommandException("cannot add a CA to " + file + ": " + e.getMessage(), e);
        }
        replace(file, rotated);
        print(file + " has the CAs " + String.join(", ", rotated.ids())
                + ". Copy it to every member. When all have it, run: quoin peer-ca retire " + file);
    }

    @Command(
            name = "retire",
            description =
                    "Removes all CAs but the newest from the file. Run it when all members have the rotated file.",
            mixinStandardHelpOptions = true)
    void retire(@Parameters(paramLabel = "FILE", description = "The file to change.") Path file)
            throws IOException, GeneralSecurityException, CommandException {
        PeerCa all = PeerCa.read(file);
        if (all.ids().size() == 1) {
            throw new CommandException(file + " has only one CA; to replace it, begin with 'quoin peer-ca rotate'");
        }
        replace(file, all.newest());
        print(file + " has only the CA " + all.newest().ids().get(0) + ". Copy it to every member.");
    }

    @Command(
            name = "issue",
            description = "Issues a peer certificate for a member that cannot read the file, such as etcd.",
            mixinStandardHelpOptions = true)
    void issue(
            @Parameters(paramLabel = "FILE", description = "The members' file.") Path file,
            @Option(
                            names = "--host",
                            required = true,
                            split = ",",
                            paramLabel = "HOST",
                            description = "The host of the member's peer URL, and the addresses that it connects from.")
                    List<String> hosts,
            @Option(
                            names = "--out",
                            required = true,
                            paramLabel = "DIR",
                            description = "The directory to write peer.crt, peer.key and peer-ca.crt to.")
                    Path out,
            @Option(
                            names = "--days",
                            defaultValue = "365",
                            paramLabel = "DAYS",
                            description = "How long the certificate is valid. Default: ${DEFAULT-VALUE}.")
                    int days)
            throws IOException, GeneralSecurityException, CommandException {
        if (days < 1 || days > DAYS_MAX) {
            throw new CommandException("--days must be from 1 to " + DAYS_MAX);
        }
        for (String host : hosts) {
            if (!host.matches("[\\w.*-]+|[\\p{XDigit}.]*(:[\\p{XDigit}.]*){2,}")) {
                throw new CommandException(
                        "--host takes a host name or an IP address, without scheme or port: " + host);
            }
        }
        PeerCa authorities = PeerCa.read(file);
        Files.createDirectories(out);
        Path certificate = out.resolve("peer.crt").toAbsolutePath();
        Path key = out.resolve("peer.key").toAbsolutePath();
        Path trusted = out.resolve("peer-ca.crt").toAbsolutePath();
        for (Path target : List.of(certificate, key, trusted)) {
            requireNew(target);
        }
        PeerCa.Issued issued = authorities.issue(hosts, Instant.now().plus(days, ChronoUnit.DAYS));
        write(key, PemBlock.text(issued.key()), SECRET);
        write(certificate, PemBlock.text(issued.chain()), PUBLIC);
        write(trusted, PemBlock.text(authorities.certificates()), PUBLIC);
        print("Give all members https peer URLs, and start this one with:\n--peer-cert-file=" + certificate
                + " --peer-key-file=" + key + " --peer-trusted-ca-file=" + trusted + " --peer-client-cert-auth");
    }

    private static void requireNew(Path file) throws CommandException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandException(file + " exists, and members may depend on it; choose another name");
        }
        if (!Files.isDirectory(file.toAbsolutePath().resolveSibling("."))) {
            throw new CommandException(file + " must be in a directory that exists");
        }
    }

    /** Keeps the owner, the group and the mode, so that the member can still read a file that root has changed. */
    private static void replace(Path file, PeerCa content) throws IOException, GeneralSecurityException {
        Path target = file.toRealPath();
        PosixFileAttributeView view = Files.getFileAttributeView(target, PosixFileAttributeView.class);
        PosixFileAttributes before = view == null ? null : view.readAttributes();
        write(target, content.text(), SECRET);
        if (view != null && before != null) {
            view.setOwner(before.owner());
            view.setGroup(before.group());
            view.setPermissions(before.permissions());
        }
    }

    private static void write(Path file, String text, String permissions) throws IOException {
        AtomicFile.write(
                file,
                file.resolveSibling("." + file.getFileName() + ".part"),
                out -> Channels.newOutputStream(out).write(text.getBytes(US_ASCII)),
                FileModes.of(file, permissions));
        AtomicFile.syncDirectory(file.resolveSibling("."));
    }

    private void print(String text) {
        spec.commandLine().getOut().println(text);
    }
}
