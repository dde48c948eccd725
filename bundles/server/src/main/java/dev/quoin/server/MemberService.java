package dev.quoin.server;

import dev.quoin.api.server.Member;
import dev.quoin.api.server.Ready;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;

/** Registers {@link Member} with an object for each bundle, which the framework releases when that bundle stops. */
final class MemberService implements AutoCloseable {
    private final Function<String, BundleMember> members;
    private final ServiceRegistration<Member> registration;
    private final ServiceReference<Member> reference;

    /** @param members makes the member for a bundle of the given name */
    MemberService(BundleContext context, Function<String, BundleMember> members) {
        this.members = members;
        registration = context.registerService(Member.class, new Members(), null);
        reference = registration.getReference();
    }

    /** A {@link Ready} for each bundle, whose member is that bundle's. */
    ServiceFactory<Ready> ready() {
        return new ServiceFactory<>() {
            @Override
            public Ready getService(Bundle bundle, ServiceRegistration<Ready> ready) {
                return () -> memberOf(bundle);
            }

            @Override
            public void ungetService(Bundle bundle, ServiceRegistration<Ready> ready, Ready service) {}
        };
    }

    private Member memberOf(Bundle bundle) {
        BundleContext context = bundle.getBundleContext();
        Member member = context == null ? null : context.getService(reference);
        if (member != null) {
            return member;
        }
        BundleMember late = members.apply(String.valueOf(bundle.getSymbolicName()));
        late.close();
        return late;
    }

    @Override
    public void close() {
        registration.unregister();
    }

    private final class Members implements ServiceFactory<Member> {
        @Override
        public Member getService(Bundle bundle, ServiceRegistration<Member> service) {
            return members.apply(String.valueOf(bundle.getSymbolicName()));
        }

        @Override
        public void ungetService(Bundle bundle, ServiceRegistration<Member> service, Member member) {
            ((BundleMember) member).close();
        }
    }
}
