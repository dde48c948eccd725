package dev.quoin.proxy.v2;

import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.client.CertificateCheck;
import dev.quoin.client.ClientTls;
import dev.quoin.proxy.host.CommonName;
import dev.quoin.proxy.host.Network;
import dev.quoin.proxy.host.ProxyException;
import dev.quoin.proxy.host.ProxyRun;
import dev.quoin.proxy.host.Settings;
import dev.quoin.proxy.http.HttpBackends;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the v2 proxy. */
final class V2Proxy implements ProxyRun.Opener {
    private static final Logger LOG = LoggerFactory.getLogger(V2Proxy.class);

    private final V2ProxyConfig config;
    private final DiscoverySettings discovery;
    private final AtomicReference<String> commonName = new AtomicReference<>("");

    V2Proxy(V2ProxyConfig config, DiscoverySettings discovery) {
        this.config = config;
        this.discovery = discovery;
    }

    @Override
    public void open(ProxyRun run) throws ProxyException, IOException, InterruptedException {
        if (config.proxy().equals("off")) {
            return;
        }
        if (!Set.of("on", "readonly").contains(config.proxy())) {
            throw new ProxyException("invalid value \"" + config.proxy() + "\" for proxy: use on, readonly or off");
        }
        LOG.info("v2 API proxy starting");
        ClusterFile file = ClusterFile.in(Path.of(config.data$_$dir()));
        Optional<List<String>> saved = file.read();
        List<String> peerUrls = saved.isPresent() ? saved.get() : configuredPeers(run);
        LOG.atInfo()
                .addKeyValue("peer-urls", peerUrls)
                .log(saved.isPresent() ? "proxy using peer URLS from cluster file" : "proxy using peer URLS");

        Network network = run.own(new Network("v2-proxy", 2));
        HttpBackends.Timeouts timeouts = new HttpBackends.Timeouts(
                (int) Math.min(config.proxy$_$dial$_$timeout(), Integer.MAX_VALUE),
                config.proxy$_$write$_$timeout(),
                config.proxy$_$read$_$timeout());
        Director director = new Director(config.proxy$_$failure$_$wait(), System::nanoTime);
        HttpBackends peers =
                new HttpBackends(network, peerTls(config.peer$_$auto$_$tls(), certificate -> {}), timeouts);
        HttpBackends members = new HttpBackends(network, clientTls(), timeouts);
        MemberRefresh refresh = run.own(new MemberRefresh(peers, file, director, peerUrls));
        refresh.refresh();
        run.serve("/", new ReverseProxy(members, director, config.proxy().equals("readonly"), run.meters()), "client");
        run.whenListening(() -> {
            LOG.info("v2 proxy started listening on client requests");
            refresh.start(config.proxy$_$refresh$_$interval());
        });
    }

    private List<String> configuredPeers(ProxyRun run) throws ProxyException, InterruptedException {
        String cluster = discovery.usesService() || discovery.usesDns()
                ? run.discover(service -> service.members(discovery, "", List.of()))
                : config.initial$_$cluster();
        List<String> urls = new ArrayList<>();
        for (String member : Settings.list(new String[] {cluster})) {
            String url = member.substring(member.indexOf('=') + 1);
            if (Director.parse(url).isEmpty()) {
                throw new ProxyException(
                        "error setting up initial cluster: \"" + member + "\" is not name=http(s)://host:port");
            }
            urls.add(url);
        }
        if (urls.isEmpty()) {
            throw new ProxyException("the v2 proxy needs --initial-cluster, --discovery or --discovery-srv");
        }
        return urls.stream().sorted().toList();
    }

    /** As in etcd, the peer certificate stands in for a missing client certificate. */
    private ClientTls clientTls() throws IOException {
        CertificateCheck check = this::warnOfCommonName;
        if (config.cert$_$file().isEmpty() && config.trusted$_$ca$_$file().isEmpty()) {
            return peerTls(config.auto$_$tls(), check);
        }
        return tls(config.trusted$_$ca$_$file(), config.cert$_$file(), config.key$_$file(), config.auto$_$tls(), check);
    }

    /** Quoin's members ignore the name on a forwarded request. Nothing makes etcd's v2 API do so. */
    private void warnOfCommonName(X509Certificate certificate) {
        String name = CommonName.of(certificate);
        if (!name.equals(commonName.getAndSet(name)) && !name.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("common-name", name)
                    .log("members that run etcd may treat this proxy's clients as the user that its"
                            + " certificate names; use a certificate without a common name, or create no such user");
        }
    }

    private ClientTls peerTls(boolean skipVerify, CertificateCheck check) throws IOException {
        return tls(
                config.peer$_$trusted$_$ca$_$file(),
                config.peer$_$cert$_$file(),
                config.peer$_$key$_$file(),
                skipVerify,
                check);
    }

    private static ClientTls tls(String ca, String cert, String key, boolean skipVerify, CertificateCheck check)
            throws IOException {
        return check.tlsFromFiles(Settings.file(ca), Settings.file(cert), Settings.file(key), skipVerify);
    }
}
