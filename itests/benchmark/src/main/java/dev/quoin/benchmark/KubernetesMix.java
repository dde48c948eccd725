package dev.quoin.benchmark;

import java.io.IOException;
import java.util.UUID;

/**
 * The requests that the life of a pod causes: its creation, patches of its status, an event, the renewals of its node's lease, reads
 * and its deletion. The API server turns them into its own transactions, leases and ranges, and watches the results.
 */
final class KubernetesMix {
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final String EVENTS = "/api/v1/namespaces/default/events";
    private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
    private static final int REQUESTS_PER_POD = 9;
    private static final int NODES = 64;

    private final ApiServer server;

    /** A hot cluster keeps the objects of earlier rounds. */
    private final String run = UUID.randomUUID().toString();

    KubernetesMix(ApiServer server) {
        this.server = server;
    }

    double requestsPerSecond(int pods) throws IOException, InterruptedException {
        int nodes = Math.min(NODES, pods);
        server.inParallel(nodes, node -> server.send("POST", LEASES, """
                {"metadata":{"name":"%s-%d"},"spec":{"holderIdentity":"node","leaseDurationSeconds":40}}
                """.formatted(run, node)));
        return REQUESTS_PER_POD * pods / server.inParallel(pods, pod -> live(pod, pod % nodes));
    }

    private void live(int number, int node) throws IOException, InterruptedException {
        String name = run + "-" + number;
        String pod = PODS + "/" + name;
        server.send("POST", PODS, """
                {"metadata":{"name":"%s","labels":{"app":"shop"},"annotations":{"settings":"%s"}},
                 "spec":{"containers":[{"name":"app","image":"example/app:1","ports":[{"containerPort":8080}]}]}}
                """.formatted(name, "x".repeat(2_000)));
        server.send("PATCH", pod + "/status", "{\"status\":{\"phase\":\"Running\"}}");
        server.send("POST", EVENTS, """
                {"metadata":{"name":"%s"},"involvedObject":{"kind":"Pod","namespace":"default","name":"%s"},"reason":"Started"}
                """.formatted(name, name));
        renew(node, 2 * number);
        server.send("GET", pod, "");
        server.send("GET", PODS + "?limit=10", "");
        server.send("PATCH", pod + "/status", "{\"status\":{\"phase\":\"Succeeded\"}}");
        renew(node, 2 * number + 1);
        server.send("DELETE", pod, "");
    }

    private void renew(int node, int count) throws IOException, InterruptedException {
        server.send("PATCH", LEASES + "/" + run + "-" + node, "{\"spec\":{\"leaseTransitions\":" + count + "}}");
    }
}
