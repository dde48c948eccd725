package dev.quoin.oidc;

import com.nimbusds.jose.proc.BadJOSEException;
import dev.quoin.api.authenticator.Authentication;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides by the claims of a verified token whether it is meant for this cluster, and which user it gets.
 *
 * <p>Rules that read the claim {@code email} need {@code email_verified} or {@code xms_edov} to be true, and neither to be false.
 * The required claims {@code scope} and {@code scp} count as arrays.
 *
 * @param trustedAudiences the further audiences that a token may have; if there are none, it may have any
 * @param required claims, each with a value that it must have
 * @param groups groups with their users, in order of precedence; if there are none, the name claim gives the user
 */
record ClaimRules(
        String audienceClaim,
        List<String> audiences,
        List<String> trustedAudiences,
        List<Map.Entry<String, String>> required,
        String nameClaim,
        String prefix,
        String groupsClaim,
        List<Map.Entry<String, String>> groups) {

    /** The standard claim, and Microsoft Entra's "email domain owner verified". */
    private static final List<String> EMAIL_VERIFIED = List.of("email_verified", "xms_edov");

    /** Returns the login, or throws an exception whose message names the claim that does not fit. */
    Authentication apply(Map<String, ?> claims, Instant expires) throws BadJOSEException {
        expect(claims, audienceClaim, audiences);
        for (String audience : values(claims, audienceClaim)) {
            if (!trustedAudiences.isEmpty() && !audiences.contains(audience) && !trustedAudiences.contains(audience)) {
                throw new BadJOSEException("the claim " + audienceClaim + " also has " + audience
                        + ", which is not listed as a trusted-audience");
            }
        }
        for (Map.Entry<String, String> claim : required) {
            expect(claims, claim.getKey(), List.of(claim.getValue()));
        }
        if (!(find(claims, nameClaim) instanceof String name) || name.isEmpty()) {
            throw new BadJOSEException("the token has no text in the claim " + nameClaim);
        }
        if (reads("email")) {
            expectVerifiedEmail(claims);
        }
        if (groups.isEmpty()) {
            return new Authentication(prefix + name, expires);
        }
        List<String> memberships = values(claims, groupsClaim);
        for (Map.Entry<String, String> group : groups) {
            if (memberships.contains(group.getKey())) {
                return new Authentication(group.getValue(), expires, prefix + name);
            }
        }
        throw mismatch(
                claims, groupsClaim, groups.stream().map(Map.Entry::getKey).toList());
    }

    private boolean reads(String claim) {
        return nameClaim.equals(claim)
                || (!groups.isEmpty() && groupsClaim.equals(claim))
                || required.stream().anyMatch(one -> one.getKey().equals(claim));
    }

    private static void expectVerifiedEmail(Map<String, ?> claims) throws BadJOSEException {
        List<String> present =
                EMAIL_VERIFIED.stream().filter(name -> claims.get(name) != null).toList();
        if (present.isEmpty()) {
            throw new BadJOSEException("the claim email counts only with the claim email_verified;"
                    + " have the issuer add it, or use another claim");
        }
        for (String verified : present) {
            expect(claims, verified, List.of("true", "1"));
        }
    }

    private static void expect(Map<String, ?> claims, String name, List<String> anyOf) throws BadJOSEException {
        if (Collections.disjoint(values(claims, name), anyOf)) {
            throw mismatch(claims, name, anyOf);
        }
    }

    private static BadJOSEException mismatch(Map<String, ?> claims, String name, List<String> anyOf) {
        return new BadJOSEException(
                "the claim " + name + " needs one of " + anyOf + ", and has " + values(claims, name));
    }

    /** Returns a claim's value, or the elements of its array, as text. Scopes are separated by spaces (RFC 8693, 4.2). */
    private static List<String> values(Map<String, ?> claims, String name) {
        Object value = find(claims, name);
        if (value instanceof String scopes && (name.equals("scope") || name.equals("scp"))) {
            return List.of(scopes.split(" ", -1));
        }
        Stream<?> elements = value instanceof List<?> list ? list.stream() : Stream.ofNullable(value);
        return elements.filter(each -> each instanceof String || each instanceof Number || each instanceof Boolean)
                .map(Object::toString)
                .toList();
    }

    /** A dot leads into a nested object, or is a part of a name, as in {@code kubernetes.io.namespace}. */
    private static @Nullable Object find(Map<?, ?> object, String path) {
        Object found = object.get(path);
        for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (object.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = find(nested, path.substring(dot + 1));
            }
        }
        return found;
    }
}
