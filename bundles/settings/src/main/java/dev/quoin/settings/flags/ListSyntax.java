package dev.quoin.settings.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Spaces;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How a file separates the elements of a list. Commas and line breaks always do. A space does where it cannot be part of an
 * element, because YAML turns the line breaks of most values into spaces.
 */
public enum ListSyntax {
    /** Paths and common names, which may have spaces. */
    TEXTS(""),
    /** Host names, endpoints and other names without spaces. */
    WORDS("|" + Spaces.ANY),
    /** The path of a socket may have spaces. */
    URLS("|" + Spaces.ANY + "(?=\\w+://)"),
    /** Elements of the form {@code name=value}, whose value ends with a port or a Boolean. */
    PAIRS("|(?<=:\\d{1,5}|=(?i:true|false|[tf01]))" + Spaces.ANY + "++(?=[^\\s=,]++\\s*+=)");

    private static final String WORD_LISTS =
            "cipher-suites|join|(discovery-)?endpoints|required-filters|host-whitelist|.*-allowed-hostname";

    private final Pattern separator;

    ListSyntax(String further) {
        separator = Pattern.compile("[,\\r\\n]" + further);
    }

    /** Returns the syntax of a flag, or empty if it takes no list. */
    public static Optional<ListSyntax> of(String name, Kind kind) {
        if (kind == Kind.GATES || name.equals("members") || name.equals("initial-cluster")) {
            return Optional.of(PAIRS);
        }
        return switch (kind) {
            case URLS, ORIGINS -> Optional.of(URLS);
            case STRINGS, NAMES -> Optional.of(name.matches(WORD_LISTS) ? WORDS : TEXTS);
            default -> name.matches("auth-token|log-package-levels") ? Optional.of(TEXTS) : Optional.empty();
        };
    }

    /** Returns the elements that are not empty, without the white space around them. */
    public List<String> split(String text) throws FlagValueException {
        List<String> elements = separator
                .splitAsStream(text)
                .map(Spaces::strip)
                .filter(element -> !element.isEmpty())
                .toList();
        if (this != TEXTS && elements.stream().anyMatch(element -> element.matches("(?s)(.*\\s)?#.*"))) {
            throw new FlagValueException(TrailingComment.ADVICE);
        }
        return elements;
    }
}
