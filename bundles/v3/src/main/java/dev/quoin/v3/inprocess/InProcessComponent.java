package dev.quoin.v3.inprocess;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.server.Ready;
import dev.quoin.calls.CallScopes;
import dev.quoin.calls.ServiceTable;
import dev.quoin.v3.call.MemberSlot;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Offers an {@link io.grpc.Channel} with the property {@code quoin.role=member} while the member serves. One with {@code
 * quoin.role=api} is always there, for bundles that relay clients' calls: it answers as the port does, also without a member.
 */
@Component(
        service = {},
        immediate = true)
@Capability(namespace = "osgi.service", uses = Channel.class, attribute = InProcessComponent.OFFERED)
public final class InProcessComponent {
    static final String OFFERED = "objectClass:List<String>=\"io.grpc.Channel\"";

    private static final ServerStreamTracer UNCOUNTED = new ServerStreamTracer() {};

    private final CallScopes scopes;
    private final ServiceTable services;
    private final InProcessApi permanent;
    private final ChannelOffer offer;
    private Runnable unregisterPermanent = () -> {};
    private volatile ServerStreamTracer.@Nullable Factory metering;

    @Activate
    public InProcessComponent(BundleContext context, @Reference MemberSlot slot) {
        scopes = new CallScopes(context);
        services = new ServiceTable(slot.newGate(), definition -> {});
        permanent = new InProcessApi(services, new Relay());
        offer = new ChannelOffer(
                () -> new InProcessApi(services, new Relay()),
                channel -> register(context, channel, ServiceRoles.MEMBER));
    }

    /** Not in the constructor: the services are bound after it, and until then every call is {@code UNIMPLEMENTED}. */
    @Activate
    void start(BundleContext context) {
        unregisterPermanent = register(context, permanent, ServiceRoles.API);
        offer.open();
    }

    private static Runnable register(BundleContext context, Channel channel, String role) {
        return context.registerService(
                Channel.class, channel, FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, role)))::unregister;
    }

    @Deactivate
    void stop() {
        unregisterPermanent.run();
        permanent.close();
        offer.close();
        scopes.close();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindReady(Ready ready) {
        offer.begin();
    }

    void unbindReady(Ready ready) {
        offer.end();
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindService(BindableService service, ServiceReference<BindableService> reference) {
        services.add(service, scopes.of(reference));
    }

    void unbindService(BindableService service, ServiceReference<BindableService> reference) {
        services.remove(service, scopes.absence(reference));
    }

    /** The endpoint's tracer, which records these calls in the same metrics as those from the network. */
    @Reference(
            target = "(quoin.role=" + ServiceRoles.METERING + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMetering(ServerStreamTracer.Factory bound) {
        metering = bound;
    }

    void unbindMetering(ServerStreamTracer.Factory bound) {
        if (metering == bound) {
            metering = null;
        }
    }

    private final class Relay extends ServerStreamTracer.Factory {
        @Override
        public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
            ServerStreamTracer.Factory current = metering;
            return current == null ? UNCOUNTED : current.newServerStreamTracer(fullMethodName, headers);
        }
    }
}
