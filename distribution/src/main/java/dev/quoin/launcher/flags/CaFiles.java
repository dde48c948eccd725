package dev.quoin.launcher.flags;

import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileModes;
import dev.quoin.os.Text;
import dev.quoin.settings.flags.Level;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * etcd 3.3's {@code --ca-file} and {@code --peer-ca-file}. They mean what {@code --trusted-ca-file} means from 3.4 on: trust
 * these authorities and require a certificate.
 */
final class CaFiles {

    private final Settings settings;

    CaFiles(Settings settings) {
        this.settings = settings;
    }

    /** Ignoring one of these flags at a later level would switch off the check of certificates. */
    void refuseAtLaterLevels() throws Refusal {
        for (String prefix : new String[] {"", "peer-"}) {
            if (settings.isLevelChosen()
                    && settings.level() != Level.V3_3
                    && !settings.text(prefix + "ca-file").isEmpty()) {
                throw new Refusal(
                        Form.VERIFY,
                        "--" + prefix + "ca-file was removed in etcd 3.4; use --" + prefix + "trusted-ca-file");
            }
        }
    }

    /** Rewrites the flags as those of 3.4. It may write to the data directory, so it follows all checks. */
    void translate() throws Refusal {
        translate("", "client");
        translate("peer-", "peer");
    }

    /** In 3.3, {@code --trusted-ca-file} alone does not require a client certificate. */
    void dropWhatDemandsNothing() {
        if (settings.level() == Level.V3_3
                && settings.text("ca-file").isEmpty()
                && !settings.isOn("client-cert-auth")) {
            settings.replace("trusted-ca-file", "");
        }
    }

    private void translate(String prefix, String side) throws Refusal {
        String ca = settings.text(prefix + "ca-file");
        String trusted = settings.text(prefix + "trusted-ca-file");
        if (!ca.isEmpty()) {
            boolean one = trusted.isEmpty() || trusted.equals(ca);
            settings.replace(prefix + "trusted-ca-file", one ? ca : merged(side, ca, trusted));
        }
    }

    /** Concatenates two CA files in the data directory, since 3.3 trusts both. */
    private String merged(String side, String first, String second) throws Refusal {
        Path directory = Path.of(settings.text("data-dir"), "fixtures");
        Path file = directory.resolve(side + "-ca.pem");
        try {
            String both = Text.ofPem(Files.readAllBytes(Path.of(first))) + "\n"
                    + Text.ofPem(Files.readAllBytes(Path.of(second)));
            Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory));
            return Files.writeString(file, both).toString();
        } catch (IOException e) {
            throw new Refusal(
                    Form.FATAL,
                    "cannot combine " + first + " and " + second + " in " + file + ": " + FailureText.of(e));
        }
    }
}
