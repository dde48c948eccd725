package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.settings.flags.Constraints;
import dev.quoin.settings.flags.Settings;
import java.util.List;
import java.util.Set;

/** Checks the client or peer URLs against their certificate flags, as etcd does when it opens the listeners. */
final class TlsFiles {
    private static final List<String> CLIENT_URLS = List.of("listen-client-urls", "listen-client-http-urls");
    private static final List<String> PEER_URLS = List.of("listen-peer-urls");

    private final Settings settings;
    private final LaunchLog log;
    private final boolean peers;
    private final String side;
    /** The prefix of this side's flags. */
    private final String prefix;

    private TlsFiles(Settings settings, LaunchLog log, boolean peers) {
        this.settings = settings;
        this.log = log;
        this.peers = peers;
        this.side = peers ? "peer" : "client";
        this.prefix = peers ? "peer-" : "";
    }

    static TlsFiles ofClients(Settings settings, LaunchLog log) {
        return new TlsFiles(settings, log, false);
    }

    static TlsFiles ofPeers(Settings settings, LaunchLog log) {
        return new TlsFiles(settings, log, true);
    }

    void check() throws Refusal {
        if (peers && settings.hasPeerCa()) {
            checkPeerCa();
            return;
        }
        String cert = settings.text(prefix + "cert-file");
        String key = settings.text(prefix + "key-file");
        boolean given = !cert.isEmpty() || !key.isEmpty();
        if (given && settings.isOn(prefix + "auto-tls")) {
            log.write(LogLevel.WARN, "ignoring " + side + " auto TLS since certs given");
            settings.replace(prefix + "auto-tls", false);
        }
        for (String flag : peers ? PEER_URLS : CLIENT_URLS) {
            for (String url : settings.list(flag)) {
                checkUrl(url, given);
            }
        }
        if (given && (cert.isEmpty() || key.isEmpty())) {
            throw refusal("KeyFile and CertFile must both be present[key: " + key + ", cert: " + cert + "]");
        }
        if (given && peers) {
            checkNames();
        }
    }

    private void checkPeerCa() throws Refusal {
        if (ProxyMode.isProxy(settings)) {
            throw refusal("--peer-ca-key-file is for members; give a proxy a certificate from 'quoin peer-ca issue'");
        }
        try {
            new Constraints(settings).peerCaKeyFile();
        } catch (FlagValueException e) {
            throw refusal(String.valueOf(e.getMessage()));
        }
    }

    private void checkUrl(String url, boolean given) throws Refusal {
        boolean secure = Set.of("https", "unixs").contains(EtcdUrls.scheme(url));
        if (secure && !given && !settings.isOn(prefix + "auto-tls")) {
            throw refusal(missing(url));
        }
    }

    private String missing(String url) {
        return peers
                ? "cannot listen on TLS for " + url.substring(url.indexOf("://") + 3)
                        + ": KeyFile and CertFile are not presented"
                : "TLS key/cert (--cert-file, --key-file) must be provided for client url " + url
                        + " with HTTPS scheme";
    }

    private void checkNames() throws Refusal {
        List<String> names = settings.list("peer-cert-allowed-cn");
        List<String> hosts = settings.list("peer-cert-allowed-hostname");
        if (!names.isEmpty() && !hosts.isEmpty()) {
            throw refusal("AllowedCN and AllowedHostname are mutually exclusive (cn="
                    + Quoted.text(String.join(",", names)) + ", hostname=" + Quoted.text(String.join(",", hosts))
                    + ")");
        }
    }

    private static Refusal refusal(String reason) {
        return new Refusal(Form.FATAL, reason);
    }
}
