package dev.quoin.shell;

import dev.quoin.api.operations.Operations;
import dev.quoin.api.server.Member;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import java.util.Map;
import org.apache.karaf.shell.api.console.SessionFactory;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Offers the commands to whatever shell looks for services with a scope and functions. */
@Component(
        service = {},
        immediate = true)
public final class ShellComponent {
    private final MemberTracker tracker = new MemberTracker();
    private final ServiceRegistration<?> registration;
    private final Completions completions;

    @Activate
    public ShellComponent(
            BundleContext context, @Reference Operations operations, @Reference AdminGrpc.AsyncService admin) {
        String version = context.getBundle().getHeaders("").get("Implementation-Version");
        registration = context.registerService(
                GogoCommands.class.getName(),
                new GogoCommands(admin, tracker, String.valueOf(version)),
                FrameworkUtil.asDictionary(Map.of(
                        "osgi.command.scope",
                        "quoin",
                        "osgi.command.function",
                        GogoCommands.NAMES.toArray(String[]::new))));
        completions = new Completions(context, new NextWords(operations));
    }

    @Deactivate
    void deactivate() {
        registration.unregister();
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

    /** Takes an object, because the interface is not there without Karaf. */
    @Reference(
            service = SessionFactory.class,
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindSessions(Object sessions) {
        completions.bind(sessions);
    }

    void unbindSessions(Object sessions) throws Exception {
        completions.unbind(sessions);
    }
}
