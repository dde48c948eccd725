package dev.quoin.settings.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.net.EtcdUrls;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What etcd demands of its flags beyond their spelling, in its words. */
public final class Constraints {
    private static final long ELECTION_TIMEOUT_MAX = 50_000;
    private static final Pattern IP = Pattern.compile("[0-9a-fA-F:]*:[0-9a-fA-F:.%\\w]*|\\d+\\.\\d+\\.\\d+\\.\\d+");

    private final Settings settings;

    public Constraints(Settings settings) {
        this.settings = settings;
    }

    public void listeners() throws FlagValueException {
        for (String flag :
                List.of("listen-peer-urls", "listen-client-urls", "listen-client-http-urls", "listen-metrics-urls")) {
            for (String url : settings.list(flag)) {
                if (!isBindable(url)) {
                    throw new FlagValueException("expected IP in URL for binding (" + url + ")");
                }
            }
        }
    }

    static boolean isBindable(String url) {
        String host = EtcdUrls.host(url);
        return EtcdUrls.scheme(url).startsWith("unix")
                || host.equals("localhost")
                || IP.matcher(host).matches();
    }

    public void bootstrap() throws FlagValueException {
        boolean v3Discovery = settings.level() == Level.V3_7;
        int ways = settings.text("initial-cluster").isEmpty() ? 0 : 1;
        ways += settings.text("discovery-srv").isEmpty() ? 0 : 1;
        ways += settings.text("discovery").isEmpty() ? 0 : 1;
        ways += settings.list("discovery-endpoints").isEmpty() ? 0 : 1;
        if (settings.listsMembers()) {
            requireOnlyMemberList(ways > 0 || settings.joins());
        }
        if (settings.joins() && ways > 0) {
            throw new FlagValueException(
                    "--join takes the members from a running cluster; remove --initial-cluster and the discovery flags. To bootstrap and to join with the same flags, use --members alone");
        }
        if (ways > 1) {
            throw new FlagValueException(
                    "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \""
                            + (v3Discovery ? "discovery-endpoints" : "discovery")
                            + "\" or \"discovery-srv\"");
        }
        if (settings.text("discovery-token").isEmpty()
                != settings.list("discovery-endpoints").isEmpty()) {
            throw new FlagValueException("both --discovery-token and --discovery-endpoints must be set");
        }
    }

    private void requireOnlyMemberList(boolean otherSource) throws FlagValueException {
        if (otherSource) {
            throw new FlagValueException(
                    "--members both bootstraps a cluster and joins it; remove --initial-cluster, --join and the discovery flags");
        }
        if (settings.isOn("force-new-cluster")) {
            throw new FlagValueException(
                    "--force-new-cluster would split a cluster whose --members share their flags; instead, create an empty file force-new-cluster in the data directory of one member");
        }
    }

    /** The file decides what a member presents to its peers, and whom it trusts. */
    public void peerCaKeyFile() throws FlagValueException {
        List<String> others = Stream.of(
                        Stream.of(
                                        "cert-file",
                                        "key-file",
                                        "client-cert-file",
                                        "client-key-file",
                                        "trusted-ca-file",
                                        "ca-file")
                                .filter(flag -> !settings.text("peer-" + flag).isEmpty()),
                        Stream.of("cert-allowed-cn", "cert-allowed-hostname")
                                .filter(flag -> !settings.list("peer-" + flag).isEmpty()),
                        Stream.of("auto-tls").filter(flag -> settings.isOn("peer-" + flag)))
                .flatMap(flags -> flags.map(flag -> "--peer-" + flag))
                .toList();
        if (settings.hasPeerCa() && !others.isEmpty()) {
            throw new FlagValueException("--peer-ca-key-file supplies this member's peer certificate and the only CAs"
                    + " that it trusts; remove either it or " + String.join(", ", others));
        }
    }

    public void timing() throws FlagValueException {
        long heartbeat = settings.number("heartbeat-interval");
        long election = settings.number("election-timeout");
        if (heartbeat == 0) {
            throw new FlagValueException("--heartbeat-interval must be >0 (set to 0ms)");
        }
        if (election == 0) {
            throw new FlagValueException("--election-timeout must be >0 (set to 0ms)");
        }
        if (heartbeat > election / 5) {
            throw new FlagValueException("--election-timeout[" + election
                    + "ms] should be at least as 5 times as --heartbeat-interval[" + heartbeat + "ms]");
        }
        if (election > ELECTION_TIMEOUT_MAX) {
            throw new FlagValueException("--election-timeout[" + election
                    + "ms] is too long, and should be set less than " + ELECTION_TIMEOUT_MAX + "ms");
        }
    }

    public void compaction() throws FlagValueException {
        String mode = settings.text("auto-compaction-mode");
        if (!mode.isEmpty() && !mode.equals("periodic") && !mode.equals("revision")) {
            throw new FlagValueException("unknown auto-compaction-mode " + Quoted.text(mode));
        }
    }

    public void leaseCheckpoints() throws FlagValueException {
        String gates = settings.text("feature-gates");
        boolean gatePersists = FeatureGateNames.isOn(gates, "LeaseCheckpointPersist", false);
        boolean allAlpha = FeatureGateNames.isOn(gates, "AllAlpha", false);
        boolean gateCheckpoints = FeatureGateNames.isOn(gates, "LeaseCheckpoint", allAlpha);
        boolean checkpoints = gateCheckpoints || settings.isOn("experimental-enable-lease-checkpoint");
        if (gatePersists && !checkpoints) {
            throw new FlagValueException(
                    "enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint");
        }
        if (settings.isOn("experimental-enable-lease-checkpoint-persist") && !checkpoints) {
            throw new FlagValueException("setting experimental-enable-lease-checkpoint-persist requires"
                    + " experimental-enable-lease-checkpoint");
        }
    }

    public void compactionHashes() throws FlagValueException {
        for (String flag : List.of("experimental-compact-hash-check-time", "compact-hash-check-time")) {
            long millis = settings.number(flag);
            if (millis <= 0) {
                throw new FlagValueException(
                        "--" + flag + " must be >0 (set to " + (millis == 0 ? "0s" : millis + "ms") + ")");
            }
        }
    }

    public void tlsVersions() throws FlagValueException {
        String min = settings.text("tls-min-version");
        String max = settings.text("tls-max-version");
        for (String version : List.of(min, max)) {
            if (!version.isEmpty() && !version.equals("TLS1.2") && !version.equals("TLS1.3")) {
                throw new FlagValueException(
                        "unexpected TLS version " + Quoted.text(version) + " (must be one of: TLS1.2, TLS1.3)");
            }
        }
        if (!max.isEmpty() && min.compareTo(max) > 0) {
            throw new FlagValueException("min version (" + min + ") is greater than max version (" + max + ")");
        }
        if (min.equals("TLS1.3") && !settings.list("cipher-suites").isEmpty()) {
            throw new FlagValueException("cipher suites cannot be configured when only TLS1.3 is enabled");
        }
    }

    public void tracing() throws FlagValueException {
        if (!settings.isOn("enable-distributed-tracing") && !settings.isOn("experimental-enable-distributed-tracing")) {
            return;
        }
        for (String prefix : List.of("", "experimental-")) {
            long rate = settings.number(prefix + "distributed-tracing-sampling-rate");
            if (rate < 0 || rate > 1_000_000) {
                throw new FlagValueException(
                        "distributed tracing configuration is not valid: (tracing sampling rate must be "
                                + (rate < 0 ? "positive)" : "less than 1000000)"));
            }
            String flag = prefix + "distributed-tracing-address";
            if (!settings.text(flag).matches("([A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+])(:[0-9]{1,5})?")) {
                throw new FlagValueException(
                        "--" + flag + " must be host:port (set to " + Quoted.text(settings.text(flag)) + ")");
            }
        }
    }

    public void v2Api() throws FlagValueException {
        String stage = settings.text("v2-deprecation");
        if (settings.isOn("enable-v2") && settings.isExplicit("v2-deprecation") && !stage.equals("not-yet")) {
            throw new FlagValueException("--enable-v2 and --v2-deprecation=" + stage + " are mutually exclusive");
        }
    }
}
