package dev.quoin.profiling;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.settings.SettingsCheck;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Serves profiles to root, or to everyone while authentication is off. */
@Component(
        service = HttpHandler.class,
        configurationPid = "dev.quoin.endpoint" + SettingsCheck.EFFECTIVE,
        property = {HttpHandler.PATHS + "=" + Pprof.PATH, HttpHandler.LISTENERS + "=client"})
public final class PprofComponent implements HttpHandler {

    @interface Config {
        boolean enable$_$pprof() default false;

        boolean pprof$_$without$_$member() default false;
    }

    private final Pprof pprof = new Pprof();
    private volatile boolean enabled;
    private volatile boolean withoutMember;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Member member;

    @Activate
    @Modified
    void configure(Config config) {
        enabled = config.enable$_$pprof();
        withoutMember = config.pprof$_$without$_$member();
    }

    @Deactivate
    void deactivate() {
        pprof.close();
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        if (!enabled) {
            Pprof.error(responder, 404, "404 page not found");
            return;
        }
        Member present = member;
        if (present == null && withoutMember) {
            pprof.serve(request, responder);
            return;
        }
        if (present == null) {
            // Without a member, it is unknown whether authentication is on.
            Pprof.error(responder, 503, EtcdError.STOPPED.text());
            return;
        }
        // A browser shows its certificate to this server on behalf of any page.
        String name = request.header("origin").isEmpty() ? request.commonName() : "";
        Caller caller = new Caller(request.header("authorization").replaceFirst("^Bearer +", ""), name);
        present.auth().requireRoot(caller, "pprof", new Reply<>() {
            @Override
            public void done(String user) {
                pprof.serve(request, responder);
            }

            @Override
            public void failed(MemberException refusal) {
                Pprof.error(responder, httpStatus(refusal.code()), refusal.text());
            }
        });
    }

    private static int httpStatus(EtcdError.Code code) {
        return switch (code) {
            case PERMISSION_DENIED -> 403;
            case INVALID_ARGUMENT, UNAUTHENTICATED -> 401;
            default -> 503;
        };
    }
}
