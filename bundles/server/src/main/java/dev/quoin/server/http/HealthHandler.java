package dev.quoin.server.http;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /health} as etcd answers it: alarms first, then the leader, then a linearizable read. */
public final class HealthHandler {

    private static final Logger LOG = LoggerFactory.getLogger(HealthHandler.class);
    private static final String STARTING = "STARTING: ";

    private final Supplier<Optional<Health>> health;
    private final Supplier<String> waitingFor;
    private final Counter successes;
    private final Counter failures;

    /** @param waitingFor what a starting member waits for, or the empty string */
    public HealthHandler(Supplier<Optional<Health>> health, Supplier<String> waitingFor, Meters meters) {
        this.waitingFor = waitingFor;
        this.health = health;
        this.successes = meters.counter("etcd_server_health_success", "The total number of successful health checks");
        this.failures = meters.counter("etcd_server_health_failures", "The total number of failed health checks");
    }

    public void handle(HttpRequest request, HttpResponder responder) {
        if (Responses.refusedMethod(request, responder)) {
            return;
        }
        Optional<Health> present = health.get();
        String step = waitingFor.get();
        if (present.isEmpty()) {
            answer(responder, true, step.isEmpty() ? "RAFT NO LEADER" : STARTING + step);
            return;
        }
        Health member = present.get();
        boolean withReason = member.givesReason();
        boolean serializable = withReason && request.parameter("serializable").equals("true");
        String alarm = member.alarm(request.query().getOrDefault("exclude", List.of()));
        if (alarm != null) {
            answer(responder, withReason, "ALARM " + alarm);
        } else if (serializable
                && ((step.isEmpty() && !member.apart()) || request.listener().equals("metrics"))) {
            // The liveness probe of kubeadm: etcd passes it without a quorum, and on this port before it is ready.
            answer(responder, true, "");
        } else if (member.apart()) {
            answer(responder, withReason, "APART FROM ITS CLUSTER: see /readyz");
        } else if (!member.hasLeader()) {
            answer(responder, withReason, "RAFT NO LEADER");
        } else if (!step.isEmpty()) {
            answer(responder, withReason, STARTING + step);
        } else {
            member.read(
                    failure -> answer(responder, withReason, failure == null ? "" : "RANGE ERROR:" + failure.text()));
        }
    }

    /** @param reason why the member is unhealthy, or the empty string */
    private void answer(HttpResponder responder, boolean withReason, String reason) {
        boolean well = reason.isEmpty();
        (well ? successes : failures).increment();
        if (!well) {
            LOG.atWarn().addKeyValue("reason", reason).log("serving /health false");
        }
        String body = "{\"health\":\"" + well + "\"" + (withReason ? ",\"reason\":\"" + reason + "\"" : "") + "}";
        if (well) {
            responder.respond(200, Responses.TEXT, body);
        } else {
            Responses.refuse(responder, 503, Map.of(), body);
        }
    }
}
