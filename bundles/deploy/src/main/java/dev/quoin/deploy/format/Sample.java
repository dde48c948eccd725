package dev.quoin.deploy.format;

import java.util.Locale;

/**
 * A request that the filters must let pass, or must refuse. It is never executed.
 *
 * @param prefix whether it concerns all keys that begin with {@code key}
 * @param user the caller's name, or the empty string for a client without authentication
 */
public record Sample(Method method, String key, String value, boolean prefix, String user, boolean refused) {
    /** The kinds of request, named as etcdctl's commands are. */
    public enum Method {
        PUT,
        GET,
        DEL
    }

    public String describe() {
        return "the sample \"" + method.name().toLowerCase(Locale.ROOT) + " " + key + (prefix ? " --prefix" : "") + "\""
                + (user.isEmpty() ? "" : " of " + user);
    }
}
