package dev.quoin.launcher.flags;

import java.util.Map;

/** Flags of etcd 0.4 that guides still show. No level accepts them. */
final class RenamedFlags {

    private static final Map<String, String> REPLACEMENTS = Map.of(
            "addr", "--advertise-client-urls=http://HOST:2379",
            "bind-addr", "--listen-client-urls=http://IP:2379",
            "peers", "--initial-cluster=NAME=http://HOST:2380,...",
            "peer-addr", "--initial-advertise-peer-urls=http://HOST:2380",
            "peer-bind-addr", "--listen-peer-urls=http://IP:2380");

    private RenamedFlags() {}

    /** A line that names the flag to use instead, to follow the error; empty for any other name. */
    static String hint(String name) {
        String replacement = REPLACEMENTS.get(name);
        return replacement == null ? "" : "\n-" + name + " is a flag of etcd 0.4; use " + replacement;
    }
}
