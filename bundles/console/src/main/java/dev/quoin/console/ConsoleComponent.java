package dev.quoin.console;

import dev.quoin.api.endpoint.ClientTls;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.login.Logins;
import dev.quoin.api.operations.Operations;
import dev.quoin.api.providers.Providers;
import dev.quoin.api.server.Member;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.api.status.MemberProblems;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Puts the console on the client listeners. */
@Component(
        service = HttpHandler.class,
        configurationPid = {
            "dev.quoin.member" + SettingsCheck.EFFECTIVE,
            "dev.quoin.endpoint" + SettingsCheck.EFFECTIVE,
            "dev.quoin.encryption"
        },
        property = {
            HttpHandler.PATHS + "=/console",
            HttpHandler.PATHS + "=" + Console.PATH,
            HttpHandler.LISTENERS + "=client"
        })
public final class ConsoleComponent implements HttpHandler {
    private static final String OFF = """
            The web console is off. To turn it on, start this member with --enable-console.
            In an OSGi container, set enable-console=true in the configuration dev.quoin.endpoint.
            """;

    @interface Config {
        boolean enable$_$console() default false;
    }

    private volatile boolean enabled;
    private volatile SharedFlags flags = SharedFlags.of(Map.of());

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Logins logins;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable MemberProblems problems;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Member member;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Operations operations;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Providers providers;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ClientTls tls;

    @Reference(
            target = "(" + HttpHandler.PATHS + "=/metrics)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable HttpHandler metrics;

    @Reference(
            target = "(" + HttpHandler.PATHS + "=/v2/)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable HttpHandler v2;

    private final History history = new History();
    private final Sampler sampler = new Sampler(history, () -> metrics);
    private final Console console = new Console(() -> tls, history);

    @Activate
    @Modified
    void configure(Config config, Map<String, Object> settings) {
        flags = SharedFlags.of(settings);
        enabled = config.enable$_$console();
        if (enabled) {
            sampler.start();
        } else {
            sampler.stop();
        }
    }

    @Deactivate
    void deactivate() {
        sampler.stop();
        console.close();
    }

    /** The page loads, and shows what the member waits for: its own calls are refused with that reason. */
    @Override
    public boolean waitsForMember(HttpRequest head) {
        return false;
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        if (enabled) {
            console.handle(request, responder, services());
        } else {
            responder.respond(404, "text/plain; charset=utf-8", OFF);
        }
    }

    private @Nullable Services services() {
        Member serving = member;
        Logins known = logins;
        return serving == null || known == null
                ? null
                : new Services(serving, known, problems, operations, providers, v2, flags);
    }
}
