package dev.quoin.singleton;

import dev.quoin.client.Client;
import dev.quoin.client.Leadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.condition.Condition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a candidate for each group. It requires its configuration, so that it never starts on the wrong cluster. */
@Component(
        service = {},
        immediate = true,
        configurationPid = SingletonConfig.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Capability(namespace = "osgi.service", uses = Condition.class, attribute = SingletonComponent.PUBLISHED)
public final class SingletonComponent {
    static final String PUBLISHED = "objectClass:List<String>=\"org.osgi.service.condition.Condition\"";

    private static final Logger LOG = LoggerFactory.getLogger(SingletonComponent.class);
    private static final int TTL_SECONDS_MIN = 2;
    private static final int TTL_SECONDS_MAX = 3600;

    private final List<Leadership> candidates = new ArrayList<>();

    @Activate
    public SingletonComponent(
            @Reference(
                            name = "client",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    Client client,
            BundleContext context,
            SingletonConfig config) {
        if (config.ttl() < TTL_SECONDS_MIN || config.ttl() > TTL_SECONDS_MAX) {
            throw new IllegalArgumentException(SingletonConfig.PID + ": ttl must be 2 to 3600 seconds");
        }
        if (client == null) {
            LOG.info("singletons wait for a client that matches {}", config.client_target());
            return;
        }
        String framework = context.getProperty(Constants.FRAMEWORK_UUID);
        Duration ttl = Duration.ofSeconds(config.ttl());
        for (String group : GroupNames.valid(config.groups())) {
            candidates.add(Candidate.start(client, config.prefix().strip(), group, framework, ttl, leadership -> {
                Map<String, Object> properties = Map.of(
                        Condition.CONDITION_ID,
                        "quoin.singleton." + group,
                        "quoin.singleton.token",
                        leadership.fencingToken(),
                        "quoin.singleton.key",
                        leadership.key().toStringUtf8());
                return context.registerService(
                        Condition.class, Condition.INSTANCE, FrameworkUtil.asDictionary(properties))::unregister;
            }));
        }
    }

    @Deactivate
    void stop() throws InterruptedException {
        Candidate.stopAll(candidates);
    }
}
