package dev.quoin.v3.gateway;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.endpoint.StreamingHttpHandler;
import dev.quoin.api.server.Member;
import dev.quoin.api.settings.SettingsCheck;
import io.grpc.Channel;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Puts the gateway on the client listeners, in front of a member's or a proxy's channel. */
@Component(
        service = HttpHandler.class,
        configurationPid = GatewayConfig.PID + SettingsCheck.EFFECTIVE,
        property = {
            HttpHandler.PATHS + "=/v3/",
            HttpHandler.PATHS + "=/v3beta/",
            HttpHandler.PATHS + "=/v3alpha/",
            HttpHandler.LISTENERS + "=client"
        })
public final class GatewayComponent implements StreamingHttpHandler {

    /** What etcd's gRPC server accepts beyond {@code --max-request-bytes}. */
    private static final int GRPC_OVERHEAD_BYTES = 512 * 1024;

    private final Gateway gateway = new Gateway();
    private volatile GatewayConfig config;

    /** The channel, and the bundle that serves its calls. */
    private record Api(Channel channel, @Nullable Bundle bundle) {}

    private volatile @Nullable Api api;

    /** Only asked for its version. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Member member;

    @Activate
    public GatewayComponent(GatewayConfig config) {
        this.config = config;
        gateway.limitCalls(config.max$_$concurrent$_$streams());
    }

    @Reference(
            target = "(|(quoin.role=" + ServiceRoles.API + ")(quoin.role=" + ServiceRoles.PROXY + "))",
            name = "channel",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    synchronized void bindChannel(Channel channel, ServiceReference<Channel> reference) {
        api = new Api(channel, reference.getBundle());
    }

    synchronized void unbindChannel(Channel channel) {
        Api bound = api;
        if (bound != null && bound.channel.equals(channel)) {
            api = null;
        }
    }

    @Modified
    void modified(GatewayConfig changed) {
        config = changed;
        gateway.limitCalls(changed.max$_$concurrent$_$streams());
        if (!changed.enable$_$grpc$_$gateway()) {
            gateway.abortCalls();
        }
    }

    @Deactivate
    void deactivate() {
        gateway.abortCalls();
    }

    /** A bundle that is stopping still has its channel, and is about to end all calls on it. */
    @Override
    public boolean lacksService() {
        Api bound = api;
        return config.enable$_$grpc$_$gateway()
                && (bound == null || bound.bundle == null || bound.bundle.getState() != Bundle.ACTIVE);
    }

    @Override
    public boolean streams(HttpRequest head) {
        return Gateway.streams(head, target());
    }

    @Override
    public HttpUpload begin(HttpRequest head, HttpResponder responder) {
        return gateway.begin(head, responder, target());
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        gateway.handle(request, responder, target());
    }

    @Override
    public boolean isEssential(HttpRequest head) {
        return Gateway.isEssential(head);
    }

    @Override
    public void refuse(HttpRequest head, HttpResponder responder, String reason) {
        Gateway.fail(responder, target().version(), Status.RESOURCE_EXHAUSTED.withDescription(reason));
    }

    private Gateway.Target target() {
        Member present = member;
        GatewayConfig current = config;
        Api bound = api;
        return new Gateway.Target(
                current.enable$_$grpc$_$gateway(),
                bound == null ? null : bound.channel,
                Version.of(present == null ? current.compatibility$_$level() : present.announcedVersion()),
                current.max$_$request$_$bytes() + GRPC_OVERHEAD_BYTES);
    }
}
