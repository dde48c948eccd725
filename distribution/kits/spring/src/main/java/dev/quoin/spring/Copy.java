package dev.quoin.spring;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.gocompat.net.MemberList;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * This copy of an application that has {@code quoin.members}. It is a member if the list has its name, and otherwise a client.
 *
 * @param leftOut whether the list lacks the name that its data directory was last listed under. It is then a client that also runs its
 *     member, whose vote the cluster needs until it has removed that member
 */
record Copy(MemberList list, String name, boolean leftOut) {
    private static final Logger LOG = LoggerFactory.getLogger(Copy.class);

    static boolean isLeftOut(Environment environment) {
        return of(environment).filter(Copy::leftOut).isPresent();
    }

    /** Returns empty without a list. It reads the environment, because conditions run before the properties are bound. */
    static Optional<Copy> of(Environment environment) {
        Binder binder = TestSettings.binder(environment);
        BindResult<List<String>> entries = binder.bind("quoin.members", Bindable.listOf(String.class));
        if (!entries.isBound()) {
            return Optional.empty();
        }
        String text = String.join(",", entries.get());
        MemberList list;
        try {
            list = MemberList.parse(text);
        } catch (FlagValueException e) {
            throw Property.invalid("members", text, String.valueOf(e.getMessage()));
        }
        if (list.isEmpty()) {
            // Each copy without data would otherwise become a cluster of its own.
            throw Property.invalid("members", text, "it is set, but empty; list the members, or remove the property");
        }
        String name = binder.bind("quoin.member.name", String.class).orElse("").strip();
        if (name.contains("${")) {
            throw Property.invalid("member.name", name, "set the property that its placeholder names");
        }
        if (name.isEmpty()) {
            String host = hostName(environment);
            name = list.peerUrls().containsKey(host) ? host : withoutDomain(host);
        }
        String directory =
                binder.bind("quoin.member.data-directory", String.class).orElse("");
        return Optional.of(new Copy(list, name, !list.peerUrls().containsKey(name) && wasListed(name, directory)));
    }

    private static boolean wasListed(String name, String directory) {
        try {
            Path entry = Path.of(directory, DataLayout.MEMBER, DataLayout.SNAP, DataLayout.LISTED_AS);
            return !directory.isBlank() && Files.readString(entry).startsWith(name + "=");
        } catch (IOException | InvalidPathException e) {
            return false;
        }
    }

    /** A container has the variable. The JDK tells the name only if it resolves. */
    private static String hostName(Environment environment) {
        String variable = environment.getProperty("HOSTNAME", "");
        try {
            return variable.isEmpty() ? InetAddress.getLocalHost().getHostName() : variable;
        } catch (UnknownHostException e) {
            throw Property.invalid("member.name", "", "set it, since the host's name is unknown: " + e.getMessage());
        }
    }

    private static String withoutDomain(String host) {
        return host.matches("[0-9.]+") ? host : host.replaceFirst("\\..*", "");
    }

    boolean isListed() {
        return list.peerUrls().containsKey(name);
    }

    /** Returns the client URLs that the members have by default. */
    List<String> clientUrls(boolean tls) {
        return list.peerUrls().values().stream()
                .map(url -> MemberList.clientUrl(url, tls))
                .toList();
    }

    /** Refuses what contradicts the list. Clients do so too, so that a rolling update stops before it reaches a member. */
    void check(QuoinProperties properties) {
        QuoinProperties.Member member = properties.member();
        if (member != null && !member.enabled()) {
            return;
        }
        if (member != null) {
            refuseOtherSources(member);
            refuseUnusedBundle(member, properties);
        }
        if (leftOut) {
            LOG.info(
                    "quoin.members no longer lists {}, so its member runs only until the cluster has removed it", name);
        } else if (!isListed()) {
            refuseSimilarName();
            if (member != null) {
                refuseMemberData(member);
            }
            LOG.info(
                    "this copy is only a client: its name is {}, and quoin.members lists {}",
                    name,
                    list.peerUrls().keySet());
        }
    }

    private static void refuseOtherSources(QuoinProperties.Member member) {
        String reason = "remove it, since quoin.members both bootstraps the cluster and joins it";
        if (!member.join().isEmpty()) {
            throw Property.invalid("member.join", member.join(), reason);
        }
        if (!member.initialCluster().isEmpty()) {
            throw Property.invalid("member.initial-cluster", member.initialCluster(), reason);
        }
        member.flags().forEach((flag, value) -> {
            if (Set.of("name", "members", "data-dir").contains(flag.replace('.', '-'))) {
                throw Property.invalid(
                        "member.flags." + flag,
                        value,
                        "use quoin.members, quoin.member.name and quoin.member.data-directory in place of their flags");
            }
        });
    }

    /** On the way to TLS, all copies have the bundle and https endpoints before the members have TLS. */
    private void refuseUnusedBundle(QuoinProperties.Member member, QuoinProperties properties) {
        boolean used = member.hasCertificate()
                || Stream.concat(list.peerUrls().values().stream(), properties.endpoints().stream())
                        .anyMatch(url -> url.startsWith("https:"));
        if (isListed() && properties.ssl().hasBundle() && !used) {
            throw Property.invalid(
                    "ssl.bundle", properties.ssl().bundle(), "the member has no TLS; set quoin.member.ssl.bundle too");
        }
    }

    private void refuseSimilarName() {
        String own = withoutDomain(name);
        list.peerUrls().forEach((listed, url) -> {
            if (name.equalsIgnoreCase(listed) || own.equalsIgnoreCase(withoutDomain(EtcdUrls.host(url)))) {
                throw Property.invalid(
                        "member.name",
                        name,
                        "quoin.members lacks this name, but has " + listed + "=" + url
                                + ". Make the names equal, or set quoin.member.enabled=false if this copy is only a client");
            }
        });
    }

    /** A member that came back as a client, as under a mistyped name, would be ready without its vote. */
    private void refuseMemberData(QuoinProperties.Member member) {
        String directory = member.dataDirectory();
        if (directory != null && !directory.isBlank() && Files.isDirectory(Path.of(directory, DataLayout.MEMBER))) {
            throw Property.invalid(
                    "member.name",
                    name,
                    "quoin.members lists only " + list.peerUrls().keySet() + ", but " + directory
                            + " holds a member's data. Correct the name or the list. To make this copy a client,"
                            + " update the listed copies first, and delete that directory once the cluster has removed this member");
        }
    }
}
