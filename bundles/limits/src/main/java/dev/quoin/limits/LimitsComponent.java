package dev.quoin.limits;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.Member;
import java.util.Dictionary;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Enforces the limits while the member serves, and shows them. */
@Component(
        service = HttpHandler.class,
        immediate = true,
        property = {HttpHandler.PATHS + "=" + LimitsPage.PATH, HttpHandler.LISTENERS + "=client"})
@Capability(namespace = "osgi.service", attribute = LimitsComponent.OFFERED)
public final class LimitsComponent implements HttpHandler {
    /** In a container, a member that starts before this bundle sees the capability, and waits for the filter. */
    static final String OFFERED = "objectClass:List<String>=\"dev.quoin.api.filter.RequestFilter\"";

    private final BundleContext context;
    private final RelayedMeters meters = new RelayedMeters();
    private final Refusals refusals = new Refusals(meters);
    private final Map<Member, MemberLimits> members = new ConcurrentHashMap<>();

    /** Those of the last member, until there is another. */
    private final AtomicReference<@Nullable MemberLimits> retired = new AtomicReference<>();

    private volatile boolean deactivated;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Absence absence;

    @Activate
    public LimitsComponent(BundleContext context) {
        this.context = context;
        usageGauge("keys", Size::keys);
        usageGauge("bytes", Size::bytes);
    }

    private void usageGauge(String limit, ToLongFunction<Size> measure) {
        meters.gauge(
                "quoin_limits_highest_usage_ratio",
                "The size of the fullest prefix, divided by its limit.",
                () -> current().map(limits -> limits.highestUsage(measure)).orElse(0.0),
                "limit",
                limit);
    }

    /** Not {@code Ready}, which comes after the first requests. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindMember(Member member) {
        MemberLimits limits = new MemberLimits(member, refusals, this::register, this::updating);
        members.put(member, limits);
        limits.start();
        replaceRetired(null);
    }

    void unbindMember(Member member) {
        MemberLimits limits = members.remove(member);
        if (limits != null && members.isEmpty() && !deactivated) {
            limits.retire();
            replaceRetired(limits);
        } else if (limits != null) {
            limits.close();
        }
    }

    @Deactivate
    void stop() {
        deactivated = true;
        replaceRetired(null);
    }

    private void replaceRetired(@Nullable MemberLimits next) {
        MemberLimits last = retired.getAndSet(next);
        if (last != null) {
            last.close();
        }
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindMeters(Meters bound) {
        meters.bind(bound);
    }

    void unbindMeters(Meters bound) {
        meters.unbind(bound);
    }

    private boolean updating() {
        Absence known = absence;
        return known != null && known.replacing();
    }

    private MemberLimits.Registration register(RequestFilter filter) {
        ServiceRegistration<RequestFilter> service =
                context.registerService(RequestFilter.class, filter, properties(false));
        return new MemberLimits.Registration() {
            @Override
            public void setIdle(boolean idle) {
                service.setProperties(properties(idle));
            }

            @Override
            public void unregister() {
                service.unregister();
            }
        };
    }

    /** Ranked above other filters, so that a flood ends before it costs them anything. */
    private static Dictionary<String, Object> properties(boolean idle) {
        return FrameworkUtil.asDictionary(
                Map.of(Constants.SERVICE_RANKING, 1_000, RequestFilter.SKIP_ESSENTIAL, true, RequestFilter.IDLE, idle));
    }

    private Optional<MemberLimits> current() {
        return members.values().stream().findAny();
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        LimitsPage.answer(request, responder, current().orElse(null));
    }
}
