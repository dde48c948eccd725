package dev.quoin.server;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.Member;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.server.config.MemberConfig;
import dev.quoin.server.config.MemberOptions;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

/** The member of this framework: there as long as its parts are, and serving once {@link MemberSupervisor} has opened it. */
@Component(
        service = {Member.class, MemberComponent.class},
        immediate = true,
        configurationPid = MemberConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class MemberComponent implements ServingMember {

    /** A deactivation waits no longer than this for a start that is under way. */
    private static final long START_MILLIS_MAX = 5_000;

    private final MemberSupervisor supervisor;
    private final BundleContext context;
    private volatile long warningUnaryMillis;

    @Activate
    public MemberComponent(@Reference AssembledParts parts, BundleContext context, MemberConfig config) {
        warningUnaryMillis = config.warning$_$unary$_$request$_$duration();
        this.context = context;
        supervisor = new MemberSupervisor(
                this,
                MemberOptions.of(config),
                parts.all(),
                new FrameworkNotifier(context),
                StartConditions.of(context));
        supervisor.start();
    }

    /** Restarts the member if a setting changed that is read only at its start. */
    @Modified
    void modified(MemberConfig config) {
        warningUnaryMillis = config.warning$_$unary$_$request$_$duration();
        supervisor.configure(MemberOptions.of(config));
    }

    @Deactivate
    void stop() {
        supervisor.close(NextMember.of(context), START_MILLIS_MAX);
    }

    @Override
    public <T> T serving(Function<EtcdServer, T> question, T otherwise) {
        EtcdServer server = supervisor.running();
        return server == null ? otherwise : question.apply(server);
    }

    @Override
    public CompatibilityLevel level() {
        return serving(member -> member.level, supervisor.expectedLevel());
    }

    @Override
    public String announcedVersion() {
        return serving(EtcdServer::announcedVersion, level().announced());
    }

    @Override
    public long warningUnaryMillis() {
        return warningUnaryMillis;
    }

    @Override
    public void handOver() {
        supervisor.transferLeadership();
    }

    /** The member while it serves, or null; for the pages of this bundle. */
    @Nullable
    EtcdServer running() {
        return supervisor.running();
    }
}
