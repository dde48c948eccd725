package dev.quoin.licenses;

import java.nio.file.Path;

/** A third party's jar in the local Maven repository. */
record Library(String group, String artifact, String version, Path jar) implements Comparable<Library> {

    String coordinates() {
        return group + ":" + artifact + ":" + version;
    }

    /** The package URL, by which vulnerability scanners know it. */
    String purl() {
        String rest = String.valueOf(jar.getFileName()).substring((artifact + "-" + version).length());
        String classifier = rest.equals(".jar") ? "" : "classifier=" + rest.substring(1, rest.length() - 4) + "&";
        return "pkg:maven/" + group + "/" + artifact + "@" + version + "?" + classifier + "type=jar";
    }

    @Override
    public int compareTo(Library other) {
        return coordinates().compareTo(other.coordinates());
    }
}
