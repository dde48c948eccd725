package dev.quoin.shell;

import dev.quoin.api.operations.Operations;
import dev.quoin.api.server.Member;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import java.util.Map;
import org.apache.karaf.shell.api.console.SessionFactory;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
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
    private final GogoCommands commands;
    private final Completions completions;
    private Runnable unregister = () -> {};

    @Activate
    public ShellComponent(
            BundleContext context, @Reference Operations operations, @Reference AdminGrpc.AsyncService admin) {
        String version = context.getBundle().getHeaders("").get("Implementation-Version");
        commands = new GogoCommands(admin, tracker, String.valueOf(version));
        completions = new Completions(context, new NextWords(operations));
    }

    /** Not in the constructor: the member is bound after it. */
    @Activate
    void activate(BundleContext context) {
        Map<String, Object> properties = Map.of(
                "osgi.command.scope", "quoin", "osgi.command.function", GogoCommands.NAMES.toArray(String[]::new));
        unregister = context.registerService(
                GogoCommands.class.getName(), commands, FrameworkUtil.asDictionary(properties))::unregister;
        completions.commandsRegistered();
    }

    @Deactivate
    void deactivate() {
        unregister.run();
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

    void unbindSessions(Object sessions) {
        completions.unbind(sessions);
    }
}
