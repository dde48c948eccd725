package dev.quoin.licenses;

import java.nio.file.Path;

/**
 * A third party's jar in the local Maven repository, or a package of npm.
 *
 * @param jar for a package of npm, our jar that has a copy of its files
 */
record Library(String group, String artifact, String version, Path jar) implements Comparable<Library> {

    /** The group of a package that is copied from npm because Maven Central lacks it. */
    static final String NPM = "npm";

    boolean isFromNpm() {
        return group.equals(NPM);
    }

    String coordinates() {
        return group + ":" + artifact + ":" + version;
    }

    /** The package URL, by which vulnerability scanners know it. */
    String purl() {
        if (isFromNpm()) {
            return "pkg:npm/" + artifact + "@" + version;
        }
        String rest = String.valueOf(jar.getFileName()).substring((artifact + "-" + version).length());
        String classifier = rest.equals(".jar") ? "" : "classifier=" + rest.substring(1, rest.length() - 4) + "&";
        return "pkg:maven/" + group + "/" + artifact + "@" + version + "?" + classifier + "type=jar";
    }

    @Override
    public int compareTo(Library other) {
        return coordinates().compareTo(other.coordinates());
    }
}
