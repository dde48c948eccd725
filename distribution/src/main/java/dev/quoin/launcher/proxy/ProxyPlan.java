package dev.quoin.launcher.proxy;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.Launch;
import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.process.ServerProcess;
import dev.quoin.launcher.process.ServiceManager;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a proxy's framework is started with. */
public record ProxyPlan(List<String> features, Map<String, Map<String, Object>> configurations) {
    static final String ENDPOINT = "dev.quoin.endpoint";

    private static final List<String> V2_FLAGS = List.of(
            "data-dir",
            "initial-cluster",
            "proxy-failure-wait",
            "proxy-refresh-interval",
            "proxy-dial-timeout",
            "proxy-write-timeout",
            "proxy-read-timeout",
            "discovery",
            "discovery-proxy",
            "discovery-srv",
            "discovery-srv-name",
            "cert-file",
            "key-file",
            "trusted-ca-file",
            "auto-tls",
            "peer-cert-file",
            "peer-key-file",
            "peer-trusted-ca-file",
            "peer-auto-tls");

    static ProxyPlan of(Map<String, Map<String, Object>> configurations, boolean discovers) {
        Map<String, Map<String, Object>> all = new TreeMap<>(configurations);
        if (all.containsKey(ENDPOINT)) {
            // The ports open after the proxy's services exist, and close before they go: clients do not retry
            // UNIMPLEMENTED.
            all.put("dev.quoin.endpoint.Readiness", Map.of("Proxy.cardinality.minimum", 1));
        }
        List<String> features = new ArrayList<>(discovers ? List.of("proxy", "discovery") : List.of("proxy"));
        Map<String, Object> endpoint = new TreeMap<>(all.getOrDefault(ENDPOINT, Map.of()));
        if (Boolean.TRUE.equals(endpoint.get("enable-pprof"))) {
            endpoint.put("pprof-without-member", true);
            all.put(ENDPOINT, endpoint);
            features.add("profiling");
        }
        return new ProxyPlan(features, all);
    }

    /** Runs the proxy until it is stopped or fails, and returns the exit status. */
    public int run(Path home, LaunchLog log) throws IOException {
        try {
            List<BundleEntry> bundles = FeatureList.of(home).expand(features);
            for (BundleEntry bundle : bundles) {
                if (!Files.exists(FeatureList.jar(home, bundle.url()))) {
                    throw new Refusal(
                            Refusal.Form.FATAL,
                            "this distribution was built without the features " + features
                                    + "; start the proxy from a distribution that has them");
                }
            }
            ServerProcess process = ServerProcess.create(home, log, Map.of());
            process.whenServing(Optional.ofNullable(System.getenv(ServiceManager.SOCKET))
                    .filter(socket -> !socket.isEmpty())
                    .map(ServiceManager::new));
            process.start(bundles, configurations);
            return process.await();
        } catch (Refusal refusal) {
            log.fatal(refusal.reason());
            return 1;
        }
    }

    /** The v2 proxy, from a member's flags. It keeps the client listeners and has none for peers. */
    public static ProxyPlan v2(Launch.Plan member) {
        Settings settings = member.settings();
        Map<String, Object> proxy = new TreeMap<>();
        V2_FLAGS.forEach(flag -> proxy.put(flag, settings.value(flag)));
        proxy.put("proxy", settings.text("proxy").equals("readonly") ? "readonly" : "on");
        Map<String, Object> endpoint = new TreeMap<>(member.configurations().getOrDefault(ENDPOINT, Map.of()));
        endpoint.keySet().removeIf(property -> property.startsWith("peer-"));
        endpoint.put("listen-peer-urls", "");
        endpoint.put("data-dir", Path.of(settings.text("data-dir"), "proxy").toString());
        boolean discovers = !(settings.text("discovery") + settings.text("discovery-srv")).isEmpty();
        return of(Map.of("dev.quoin.proxy.v2", proxy, ENDPOINT, endpoint), discovers);
    }
}
