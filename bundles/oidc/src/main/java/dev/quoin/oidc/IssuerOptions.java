package dev.quoin.oidc;

import dev.quoin.gocompat.flags.Spaces;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;

/** One entry of {@code --oidc-issuers}. A URL or file that is not given is empty. Several entries may have the same issuer. */
record IssuerOptions(String url, String jwksUrl, String caFile, boolean systemCas, String tokenFile, ClaimRules rules) {
    private static final int ENTRIES_MAX = 256;
    private static final List<String> NAMES = List.of(
            "url",
            "audience",
            "audience-claim",
            "trusted-audience",
            "require",
            "claim",
            "prefix",
            "groups-claim",
            "group",
            "jwks-url",
            "ca-file",
            "system-cas",
            "token-file");
    private static final List<String> REPEATABLE = List.of("audience", "trusted-audience", "require", "group");

    /** The name of a group and the value of a claim may have spaces, so there only a complete pair can precede another option. */
    private static final Pattern TWO_OPTIONS = Pattern.compile("(?:(?:group|require)=[^=]*+=|(?!group=|require=)).*\\h"
            + "(?:(?:group|require)=[^=]++=|(?!group=|require=)(?:" + String.join("|", NAMES) + ")=).*");

    /** Parses {@code name=value} options, with commas or line breaks between them and semicolons between entries. */
    static List<IssuerOptions> parse(String text) {
        List<IssuerOptions> issuers = new ArrayList<>();
        for (String part : text.split(";", -1)) {
            if (!part.isBlank()) {
                IssuerOptions issuer = parseOne(part);
                require(
                        issuers.stream().allMatch(other -> !other.url.equals(issuer.url) || other.hasSameKeys(issuer)),
                        issuer.url + " is given twice, with a different jwks-url, ca-file, system-cas or token-file");
                require(issuers.size() < ENTRIES_MAX, "there are more than " + ENTRIES_MAX + " entries");
                issuers.add(issuer);
            }
        }
        return issuers;
    }

    /** Whether both entries fetch the same keys in the same way. */
    boolean hasSameKeys(IssuerOptions other) {
        return url.equals(other.url)
                && jwksUrl.equals(other.jwksUrl)
                && caFile.equals(other.caFile)
                && systemCas == other.systemCas
                && tokenFile.equals(other.tokenFile);
    }

    private static IssuerOptions parseOne(String text) {
        Map<String, List<String>> options = new HashMap<>();
        for (String option : text.strip().split("\\s*[,\\r\\n]\\s*", -1)) {
            String[] pair = Spaces.strip(option).split("=", 2);
            require(
                    !TWO_OPTIONS.matcher(Spaces.strip(option)).matches(),
                    "\"" + option + "\" has several options; separate options with , and issuers with ;");
            require(
                    pair.length == 2 && NAMES.contains(pair[0]),
                    "the option \"" + option + "\" is not valid; write NAME=VALUE with one of the names " + NAMES);
            require(
                    !options.containsKey(pair[0]) || REPEATABLE.contains(pair[0]),
                    pair[0] + " is given twice; separate issuers with ;");
            require(!pair[0].endsWith("claim") || !pair[1].isEmpty(), pair[0] + " needs the name of a claim");
            options.computeIfAbsent(pair[0], name -> new ArrayList<>()).add(pair[1]);
        }
        Function<String, List<String>> all = name -> options.getOrDefault(name, List.of());
        BinaryOperator<String> one = (name, fallback) ->
                options.getOrDefault(name, List.of(fallback)).get(0);
        ClaimRules rules = new ClaimRules(
                one.apply("audience-claim", "aud"),
                List.copyOf(all.apply("audience")),
                List.copyOf(all.apply("trusted-audience")),
                all.apply("require").stream()
                        .map(pair -> split(pair, pair.indexOf('='), "require=CLAIM=VALUE"))
                        .toList(),
                one.apply("claim", "sub"),
                one.apply("prefix", ""),
                one.apply("groups-claim", "groups"),
                all.apply("group").stream()
                        .map(pair -> split(pair, pair.lastIndexOf('='), "group=GROUP=USER"))
                        .toList());
        boolean hasCaFile = !one.apply("ca-file", "").isEmpty();
        String systemCas = one.apply("system-cas", String.valueOf(!hasCaFile));
        require(
                systemCas.equals("true") || (systemCas.equals("false") && hasCaFile),
                "system-cas must be true, or false together with a ca-file");
        require(!rules.trustedAudiences().contains(""), "trusted-audience needs a value");
        IssuerOptions issuer = new IssuerOptions(
                one.apply("url", ""),
                one.apply("jwks-url", ""),
                one.apply("ca-file", ""),
                systemCas.equals("true"),
                one.apply("token-file", ""),
                rules);
        require(
                !issuer.url.isEmpty()
                        && !rules.audiences().isEmpty()
                        && !rules.audiences().contains(""),
                "each issuer needs url and audience");
        require(
                options.containsKey("group") || !options.containsKey("groups-claim"),
                "groups-claim needs at least one group=GROUP=USER");
        trusted(issuer.jwksUrl.isEmpty() ? issuer.url : issuer.jwksUrl);
        return issuer;
    }

    private static Map.Entry<String, String> split(String pair, int at, String form) {
        require(at > 0 && at < pair.length() - 1, "\"" + pair + "\" must have the form " + form);
        return Map.entry(unescape(pair.substring(0, at)), unescape(pair.substring(at + 1)));
    }

    /** The name of an LDAP group has commas, which separate the options here. */
    private static String unescape(String text) {
        return text.replaceAll("%2[Cc]", ",").replaceAll("%3[Bb]", ";").replace("%25", "%");
    }

    /** The URL, if keys from it cannot be replaced on the way: it has TLS, or is on loopback. */
    static URI trusted(String url) {
        URI uri = URI.create(url);
        String host = uri.getHost();
        boolean loopback = host != null && host.matches("localhost|127(\\.\\d{1,3}){3}|\\[::1]");
        require(
                host != null && ("https".equals(uri.getScheme()) || ("http".equals(uri.getScheme()) && loopback)),
                url + " is neither an https URL nor an http URL on loopback");
        return uri;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
