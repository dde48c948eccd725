package dev.quoin.server;

import dev.quoin.api.deploy.GatedMember;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.server.access.filter.FilterChain;
import dev.quoin.server.config.MemberConfig;
import dev.quoin.server.config.MemberOptions;
import java.util.List;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

/** The member's component: active while its dependencies are, and serving once {@link MemberSupervisor} has opened it. */
@Component(
        service = {MemberComponent.class, GatedMember.class},
        immediate = true,
        configurationPid = MemberConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Capability(namespace = "osgi.service", attribute = MemberComponent.OFFERED)
public final class MemberComponent implements GatedMember {
    static final String OFFERED = "objectClass:List<String>=\"dev.quoin.api.server.Member\"";

    /** A deactivation waits no longer than this for a start that is under way. */
    private static final long START_MILLIS_MAX = 5_000;

    private final MemberSupervisor supervisor;
    private final MemberService service;
    private final BundleContext context;
    private final FilterChain filters;
    private volatile long warningUnaryMillis;

    @Activate
    public MemberComponent(@Reference DependenciesComponent dependencies, BundleContext context, MemberConfig config) {
        warningUnaryMillis = config.warning$_$unary$_$request$_$duration();
        this.context = context;
        filters = dependencies.all().filters();
        filters.require(MemberOptions.requiredFilters(config));
        filters.enforceDeployment(MemberOptions.enforcesDeployment(config));
        supervisor = new MemberSupervisor(
                MemberOptions.of(config),
                dependencies.all(),
                new FrameworkNotifier(context),
                StartConditions.of(context, dependencies.guard()));
        service = new MemberService(
                context, bundle -> new BundleMember(supervisor, filters, () -> warningUnaryMillis, bundle));
        supervisor.start(service.ready());
    }

    /** Restarts the member if a setting changed that is read only at its start. */
    @Modified
    void modified(MemberConfig config) {
        warningUnaryMillis = config.warning$_$unary$_$request$_$duration();
        filters.require(MemberOptions.requiredFilters(config));
        filters.enforceDeployment(MemberOptions.enforcesDeployment(config));
        supervisor.configure(MemberOptions.of(config));
    }

    @Deactivate
    void stop() {
        service.close();
        supervisor.close(NextMember.of(context), START_MILLIS_MAX);
    }

    /** For this bundle's HTTP handlers. */
    MemberStatus status() {
        return supervisor.status();
    }

    @Override
    public String gateReason() {
        return filters.gateReason();
    }

    List<FilterState> filters() {
        return filters.states();
    }
}
