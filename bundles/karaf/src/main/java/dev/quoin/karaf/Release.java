package dev.quoin.karaf;

import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release of Quoin, by its Maven version. */
record Release(String version) {
    private static final Pattern REPOSITORY = Pattern.compile("mvn:dev\\.quoin/features/([^/]+)/xml/\\w+");

    /** The release that a feature repository belongs to; empty if it is not Quoin's. */
    static Optional<Release> of(String repository) {
        Matcher parts = REPOSITORY.matcher(repository.strip());
        return parts.matches() ? Optional.of(new Release(parts.group(1))) : Optional.empty();
    }

    boolean owns(URI repository) {
        return of(repository.toString()).equals(Optional.of(this));
    }

    /** This release's counterpart of another release's repository. */
    URI counterpart(URI repository) {
        return URI.create(repository.toString().replaceFirst("[^/]+(?=/xml/)", Matcher.quoteReplacement(version)));
    }

    @Override
    public String toString() {
        return version;
    }
}
