package dev.quoin.operator.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.model.MemberImage;
import dev.quoin.operator.plan.Findings.V2Data;
import dev.quoin.operator.plan.MemberChecks.Content;
import dev.quoin.operator.runtime.SecretData;
import dev.quoin.operator.runtime.TlsKeys;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to the members of a cluster and observes them. It changes nothing. */
record ClusterObserver(EtcdCluster cluster, ClusterObjects objects, EtcdAdmin.Connector connector) {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterObserver.class);
    private static final int FIRST_MINOR_WITHOUT_V2 = 6;

    EtcdAdmin connect(ClusterSpec spec, Map<String, Pod> pods) throws InvalidSpecException, IOException {
        MemberPods template = new MemberPods(cluster, spec);
        Map<String, String> urls = new TreeMap<>();
        pods.forEach((name, pod) -> {
            if (PodStates.phase(pod).equals("Running") && !pod.isMarkedForDeletion()) {
                urls.put(name, template.clientUrl(name));
            }
        });
        EtcdAdmin.Login login = login(spec);
        String secret = spec.tls().operatorSecret();
        if (secret == null) {
            return connector.connect(urls, null, login);
        }
        try {
            return connector.connect(
                    urls,
                    objects.tlsSecret(
                            ClusterObjects.OPERATOR_SECRET, secret, spec.tls().clientCaSecret(), TlsKeys.CLIENT),
                    login);
        } catch (IOException e) {
            throw new InvalidSpecException(ClusterObjects.OPERATOR_SECRET, String.valueOf(e.getMessage()));
        }
    }

    private EtcdAdmin.@Nullable Login login(ClusterSpec spec) throws InvalidSpecException {
        if (spec.authSecret() == null) {
            return null;
        }
        String field = "spec.clientAuthSecret";
        SecretData user =
                new SecretData(objects.secret(field, spec.authSecret(), List.of("username", "password")), field);
        try {
            return new EtcdAdmin.Login(user.optional("username"), user.optional("password"));
        } catch (IOException e) {
            throw new InvalidSpecException(
                    field,
                    "the username or the password in Secret " + spec.authSecret() + " is not text; save it as UTF-8");
        }
    }

    Observation observe(
            EtcdAdmin etcd, ClusterSpec spec, Map<String, Pod> pods, Map<String, PersistentVolumeClaim> claims) {
        boolean rollout = pods.values().stream().anyMatch(new MemberPods(cluster, spec)::outdated);
        EtcdAdmin.Survey survey = etcd.survey(rollout);
        return new Observation(
                cluster, spec, pods, claims, survey, rollout ? v2Data(etcd, spec, pods, survey) : V2Data.SAFE);
    }

    /** New members may join at level 3.6 in spite of v2 keys: all of them if the keys are hidden, and older ones in any case. */
    private V2Data v2Data(EtcdAdmin etcd, ClusterSpec spec, Map<String, Pod> pods, EtcdAdmin.Survey survey) {
        // An image or a variable may set a level that the spec does not name, so the new members' versions count too.
        MemberPods template = new MemberPods(cluster, spec);
        boolean endsV2 = lacksV2(spec.members().level())
                || pods.entrySet().stream()
                        .filter(pod -> !template.outdated(pod.getValue()))
                        .flatMap(pod -> Optional.ofNullable(survey.reports().get(pod.getKey())).stream())
                        .anyMatch(report -> lacksV2(report.version()));
        if (!endsV2 || spec.variable("ETCD_V2_DEPRECATION").startsWith("write-only-")) {
            return V2Data.SAFE;
        }
        boolean counted = survey.checks().values().stream().anyMatch(checks -> checks.has(Content.V2_KEYS));
        boolean answered = false;
        boolean failed = false;
        for (var report : survey.reports().entrySet()) {
            if (!report.getValue().linearizable() || lacksV2(report.getValue().version())) {
                continue;
            }
            try {
                if (counted || etcd.hasV2Keys(report.getKey())) {
                    return V2Data.AT_RISK;
                }
                answered = true;
            } catch (IOException e) {
                LOG.debug("cannot list the v2 keys of {}", report.getKey(), e);
                failed = true;
            }
        }
        // With this variable the client port serves only gRPC, and will never answer.
        boolean asksInVain = spec.pod().hasVariable("ETCD_LISTEN_CLIENT_HTTP_URLS");
        return failed && !answered && !asksInVain ? V2Data.UNKNOWN : V2Data.SAFE;
    }

    private static boolean lacksV2(String version) {
        return MemberImage.minorOf(version).orElse(0) >= FIRST_MINOR_WITHOUT_V2;
    }

    /**
     * Observes a cluster whose spec cannot be used, with the TLS Secrets that its pods have. The survey is empty if the members
     * cannot be asked.
     */
    Observation withoutSpec() throws InvalidSpecException {
        Map<String, Pod> pods = objects.owned(
                objects.labeled(Pod.class).stream().filter(objects::owns).toList());
        Map<String, PersistentVolumeClaim> claims = objects.claims();
        String authSecret = cluster.getSpec() == null
                ? ""
                : cluster.getSpec().path("clientAuthSecret").asText("");
        for (ClusterSpec.Tls tls :
                pods.values().stream().map(MemberVolumes::secretsOf).distinct().toList()) {
            for (String login : Stream.of(authSecret, "").distinct().toList()) {
                try {
                    ClusterSpec spec = connectionSpec(tls, login);
                    try (EtcdAdmin etcd = connect(spec, pods)) {
                        return new Observation(cluster, spec, pods, claims, etcd.survey(false), V2Data.SAFE);
                    }
                } catch (InvalidSpecException | IOException | KubernetesClientException e) {
                    LOG.debug("cannot connect to the members", e);
                }
            }
        }
        ClusterSpec plain = connectionSpec(ClusterSpec.Tls.NONE, "");
        return new Observation(cluster, plain, pods, claims, new EtcdAdmin.Survey(), V2Data.SAFE);
    }

    /** A spec of which only the Secrets mean anything. */
    private static ClusterSpec connectionSpec(ClusterSpec.Tls tls, String authSecret) throws InvalidSpecException {
        ObjectNode spec = JsonNodeFactory.instance.objectNode().put("size", 1).put("clientAuthSecret", authSecret);
        spec.putObject("TLS")
                .putObject("static")
                .put("operatorSecret", tls.operatorSecret())
                .put("clientCASecret", tls.clientCaSecret())
                .putObject("member")
                .put("peerSecret", tls.peerSecret())
                .put("serverSecret", tls.serverSecret());
        return ClusterSpec.parse(spec, new Defaults(null, null, null, null, null, false, tls.peerCaKey(), null, false));
    }
}
