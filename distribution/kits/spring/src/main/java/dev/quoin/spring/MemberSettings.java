package dev.quoin.spring;

import static java.util.Objects.requireNonNull;

import dev.quoin.embedded.EmbeddedMember;
import dev.quoin.embedded.MemberBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundles;

/** Applies the properties {@code quoin.member.*}. */
record MemberSettings(QuoinProperties.Member member, Optional<Copy> copy, Supplier<SslBundles> bundles) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSettings.class);

    /** The words by which the member's errors refer to each property. */
    private static final Map<String, String> MENTIONS = Map.of(
            "name", "--name|local name",
            "data-directory", "--data-dir|data directory",
            "client-urls", "-client-urls",
            "peer-urls", "-peer-urls|peer URL",
            "peer-ca-key-file", "--peer-ca-key-file",
            "initial-cluster", "initial.cluster",
            "join", "-join(?!-)|cannot join",
            "replace", "--join-replace",
            "join-username", "--join-user",
            "features", "feature(?!-)");

    MemberBuilder builder() {
        String directory = member.dataDirectory();
        if (directory == null || directory.isBlank()) {
            throw Property.invalid(
                    "member.data-directory", directory, "an embedded member needs a directory for its data");
        }
        Path data = Path.of(directory).toAbsolutePath();
        MemberBuilder builder = EmbeddedMember.builder()
                .dataDirectory(data)
                .replace(member.replace())
                .membershipClient(Property.credentials("member.join-", member.joinUsername(), member.joinPassword()));
        Property.apply("member.name", member.name(), builder::name);
        copy.ifPresent(listed -> builder.name(listed.name())
                .members(listed.list().peerUrls().entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .toArray(String[]::new)));
        Property.apply(
                "member.client-urls", member.clientUrls(), urls -> builder.clientUrls(urls.toArray(String[]::new)));
        Property.apply("member.peer-urls", member.peerUrls(), urls -> builder.peerUrls(urls.toArray(String[]::new)));
        Property.apply("member.peer-ca-key-file", member.peerCaKeyFile(), file -> builder.peerCaKeyFile(Path.of(file)));
        Property.apply("member.initial-cluster", String.join(",", member.initialCluster()), builder::initialCluster);
        Property.apply("member.join", member.join(), urls -> builder.join(urls.toArray(String[]::new)));
        Property.apply("member.heap", member.heap(), heap -> builder.heapBytes(heap.toBytes()));
        builder.features(member.features().toArray(String[]::new));
        checkSchemes();
        Path files = data.resolve("fixtures");
        Property.apply(
                "member.ssl.bundle",
                member.ssl().bundle(),
                name -> builder.flags(new BundleFiles(files, "").flags(bundles.get(), name)));
        Property.apply(
                "member.peer-ssl.bundle",
                member.peerSsl().bundle(),
                name -> builder.flags(new BundleFiles(files, "peer-").flags(bundles.get(), name)));
        // From an environment variable, the words of a name arrive with dots between them.
        member.flags().forEach((name, value) -> builder.flags("--" + name.replace('.', '-') + "=" + value));
        return builder;
    }

    /** A member needs the peers' bundle before its own URL is https, to connect to those that change first. */
    private void checkSchemes() {
        boolean clientsFromList = copy.isPresent() && member.clientUrls().isEmpty();
        if (member.ssl().hasBundle() && !clientsFromList && !hasHttps(member.clientUrls())) {
            throw Property.invalid(
                    "member.client-urls", member.clientUrls(), "a port with an SSL bundle needs an https URL");
        }
        List<String> peerUrls = copy.filter(
                        listed -> listed.isListed() && member.peerUrls().isEmpty())
                .map(listed -> List.of(requireNonNull(listed.list().peerUrls().get(listed.name()))))
                .orElse(member.peerUrls());
        if (member.peerSsl().hasBundle()
                && !hasHttps(peerUrls)
                && copy.filter(Copy::leftOut).isEmpty()) {
            LOG.warn(
                    "the member's peer port has no TLS; once all members have quoin.member.peer-ssl.bundle, change their peer URLs to https");
        }
    }

    private static boolean hasHttps(List<String> urls) {
        return urls.stream().anyMatch(url -> url.startsWith("https:"));
    }

    /** Adds to a member's error, which speaks of flags, the properties that set them. It shows no value, since a flag may be a secret. */
    IllegalStateException failure(Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        Set<String> names = new TreeSet<>();
        MENTIONS.forEach((name, words) -> {
            if (Pattern.compile(words).matcher(reason).find()) {
                names.add(name);
            }
        });
        Map.of("client-urls", member.clientUrls(), "peer-urls", member.peerUrls())
                .forEach((name, urls) -> {
                    if (urls.stream().anyMatch(url -> reason.contains(url.replaceFirst(".*//", "")))) {
                        names.add(name);
                    }
                });
        member.flags().keySet().stream()
                .map(flag -> flag.replace('.', '-'))
                .filter(reason::contains)
                .forEach(flag -> names.add("flags." + flag));
        return new IllegalStateException("the embedded member cannot start: " + reason + ". Check quoin.member."
                + (names.isEmpty() ? "*" : String.join(", quoin.member.", names))
                + (copy.isPresent() ? " and quoin.members" : "")
                + (reason.contains("in use by another process") || reason.contains("address already in use")
                        ? ". Another application context of this JVM, such as one that a test has cached, may have the directory and the ports"
                        : ""));
    }
}
