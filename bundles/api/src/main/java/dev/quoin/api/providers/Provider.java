package dev.quoin.api.providers;

/**
 * One registration of a core service.
 *
 * @param service the service that it provides
 * @param bundle the symbolic name of its bundle
 * @param version the version of its bundle
 * @param ranking its {@code service.ranking}
 * @param role what it does for the member
 */
public record Provider(CoreService service, String bundle, String version, int ranking, Role role) {

    /** A provider's place in the calls of the member. */
    public enum Role {
        /** It is in use, and uses the next provider. */
        WRAPS,
        /** It is in use, and uses no other provider. */
        SERVES,
        /** It is not in use. */
        UNUSED
    }

    /** Returns whether the bundle has the name of Quoin's own provider of this service. */
    public boolean isOwn() {
        return bundle.equals(service.ownBundle());
    }
}
