package dev.quoin.operations;

import dev.quoin.api.backend.Backends;
import dev.quoin.api.deploy.GatedMember;
import dev.quoin.api.deploy.ManagedBundles;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.operations.Absence;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.Ready;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.api.status.MemberProblems;
import dev.quoin.api.status.StatusSource;
import dev.quoin.api.trial.EngineSwitch;
import dev.quoin.operations.admin.AdminService;
import dev.quoin.operations.work.Readiness;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * Offers {@link Operations} and {@link Absence}, and the admin service: on the socket, and to the shell. It also runs
 * without the member's configuration, in order to say that this is missing.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = OperationsConfig.PID + SettingsCheck.EFFECTIVE)
@Capability(namespace = "osgi.service", attribute = OperationsComponent.OPERATIONS)
@Capability(namespace = "osgi.service", attribute = OperationsComponent.ABSENCE)
@Capability(namespace = "osgi.service", attribute = OperationsComponent.ADMIN)
public final class OperationsComponent {
    static final String OPERATIONS = "objectClass:List<String>=\"dev.quoin.api.operations.Operations\"";
    static final String ABSENCE = "objectClass:List<String>=\"dev.quoin.api.operations.Absence\"";
    static final String ADMIN = "objectClass:List<String>=\"dev.quoin.rpc.grpc.admin.AdminGrpc$AsyncService\"";

    private final MemberTracker tracker = new MemberTracker();
    private final Readiness readiness = new Readiness(tracker::waitingFor, tracker::hasQuorum);
    private final OperationsWiring wiring;
    private List<ServiceRegistration<?>> offered = List.of();

    @Activate
    public OperationsComponent(
            BundleContext context, @Reference ServiceComponentRuntime runtime, OperationsConfig config) {
        wiring = new OperationsWiring(context, runtime, tracker, readiness, config);
    }

    /** Registers the services. The constructor is too early: the member is not bound yet, and would appear missing. */
    @Activate
    void activate(BundleContext context, OperationsConfig config) {
        offered = List.of(
                context.registerService(Operations.class, wiring.operations(), null),
                context.registerService(Absence.class, wiring.missing(), null),
                context.registerService(StatusSource.class, wiring.inventory(), null),
                context.registerService(StatusSource.class, wiring.rewrites(), null),
                context.registerService(AdminGrpc.AsyncService.class, new AdminService(wiring.operations()), null),
                context.registerService(
                        BiFunction.class.getName(),
                        wiring.check(),
                        FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.UPDATE_CHECK))));
        wiring.start(config);
        // Only now does Operations know of a refresh that has restarted this bundle.
        offered = new ArrayList<>(offered);
        offered.add(0, context.registerService(ManagedBundles.class, wiring.jars(), null));
    }

    @Modified
    void modified(OperationsConfig config) {
        wiring.configure(config);
    }

    @Deactivate
    void deactivate() {
        offered.forEach(ServiceRegistration::unregister);
        wiring.close();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMember(Member member) {
        tracker.bind(member);
    }

    void unbindMember(Member member) {
        tracker.unbind(member);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindReady(Ready ready) {
        readiness.bind(ready);
    }

    void unbindReady(Ready ready) {
        readiness.unbind(ready);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindBackends(Backends backends) {
        tracker.bind(backends);
    }

    void unbindBackends(Backends backends) {
        tracker.unbind(backends);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindEngineSwitch(EngineSwitch engineSwitch) {
        tracker.bind(engineSwitch);
    }

    void unbindEngineSwitch(EngineSwitch engineSwitch) {
        tracker.unbind(engineSwitch);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindSettings(SettingsCheck settings) {
        tracker.bind(settings);
    }

    void unbindSettings(SettingsCheck settings) {
        tracker.unbind(settings);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindGated(GatedMember gated) {
        tracker.bind(gated);
    }

    void unbindGated(GatedMember gated) {
        tracker.unbind(gated);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindProblems(MemberProblems problems) {
        tracker.bind(problems);
    }

    void unbindProblems(MemberProblems problems) {
        tracker.unbind(problems);
    }
}
