package dev.quoin.spring;

import static java.util.Objects.requireNonNull;

import dev.quoin.client.Client;
import dev.quoin.embedded.EmbeddedMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** The embedded member and its client. Spring destroys a bean before those that it depends on, so the member stops last. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(EmbeddedMember.class)
@Conditional(Conditions.MembersAreEnabled.class)
class MemberConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(MemberConfiguration.class);

    /** It is never lazy, because the other copies need its vote. */
    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean
    @Conditional(Conditions.RunsMember.class)
    @Nullable
    EmbeddedMember quoinMember(
            QuoinProperties properties,
            ClientSettings client,
            ObjectProvider<SslBundles> bundles,
            Environment environment)
            throws InterruptedException {
        if (!Conditions.runsMember(environment)) {
            return null;
        }
        Optional<Copy> copy = Copy.of(environment);
        if (copy.isEmpty() && !properties.endpoints().isEmpty()) {
            throw Property.invalid(
                    "endpoints",
                    properties.endpoints(),
                    "it cannot be combined with an embedded member;"
                            + " use quoin.members or quoin.member.join, or set quoin.member.enabled=false");
        }
        // A wrong property of the client must fail the start before the member joins a cluster.
        client.applyTo(Client.builder());
        MemberSettings settings = new MemberSettings(requireNonNull(properties.member()), copy, bundles::getObject);
        EmbeddedMember member;
        try {
            member = settings.builder().client(client::applyTo).start();
        } catch (IllegalArgumentException e) {
            throw settings.failure(e);
        }
        awaitReady(member, settings);
        return member;
    }

    private static void awaitReady(EmbeddedMember member, MemberSettings settings) throws InterruptedException {
        try {
            member.ready().get(settings.member().startTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // The copies that the quorum needs may only be started after this one.
            LOG.warn(
                    "the embedded member is not ready after quoin.member.start-timeout; the application starts, and requests fail until it is");
        } catch (ExecutionException e) {
            Throwable cause = requireNonNull(e.getCause());
            if (!(settings.copy().filter(Copy::leftOut).isPresent() && LocalMembers.isRemoval(cause))) {
                member.close();
                throw settings.failure(cause);
            }
        } catch (InterruptedException e) {
            member.close();
            throw e;
        }
    }

    @Bean
    @ConditionalOnBean(EmbeddedMember.class)
    @Nullable
    LocalMembers quoinLocalMembers(List<EmbeddedMember> members, Environment environment) {
        return members.isEmpty() || !Conditions.membersAreEnabled(environment)
                ? null
                : new LocalMembers(members, Copy.isLeftOut(environment));
    }

    /** The member or the settings close the client. A copy that is left out has a client of the listed members, which outlasts its own. */
    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    @ConditionalOnBean(EmbeddedMember.class)
    Client quoinClient(
            @Autowired(required = false) @Nullable EmbeddedMember member,
            ClientSettings settings,
            Environment environment) {
        return member == null || !Conditions.membersAreEnabled(environment) || Copy.isLeftOut(environment)
                ? settings.connect(Copy.of(environment))
                : member.client();
    }
}
