package dev.quoin.oidc;

import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.env.Clock;
import dev.quoin.api.settings.SettingsCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the authenticator while issuers are configured. A change of another setting of the member keeps the fetched keys. */
@Component(
        service = {},
        configurationPid = "dev.quoin.member" + SettingsCheck.EFFECTIVE)
public final class OidcComponent {
    private static final Logger LOG = LoggerFactory.getLogger(OidcComponent.class);

    /** The settings, by their flag names. */
    @interface Config {
        String oidc$_$issuers() default "";
    }

    private final BundleContext context;
    private final Clock clock;
    private String configured = "";
    private @Nullable OidcAuthenticator authenticator;
    private @Nullable ServiceRegistration<Authenticator> registration;

    @Activate
    public OidcComponent(BundleContext context, @Reference Clock clock) {
        this.context = context;
        this.clock = clock;
    }

    @Activate
    @Modified
    synchronized void configure(Config config) {
        if (config.oidc$_$issuers().equals(configured)) {
            return;
        }
        close();
        configured = config.oidc$_$issuers();
        List<IssuerOptions> issuers;
        try {
            issuers = IssuerOptions.parse(configured);
        } catch (IllegalArgumentException e) {
            LOG.atError().addKeyValue("error", e.getMessage()).log("invalid --oidc-issuers; no OIDC token is accepted");
            return;
        }
        if (!issuers.isEmpty()) {
            authenticator = OidcAuthenticator.start(issuers, clock);
            registration = context.registerService(Authenticator.class, authenticator, null);
        }
    }

    @Deactivate
    synchronized void close() {
        if (registration != null) {
            registration.unregister();
            registration = null;
        }
        if (authenticator != null) {
            authenticator.close();
            authenticator = null;
        }
    }
}
