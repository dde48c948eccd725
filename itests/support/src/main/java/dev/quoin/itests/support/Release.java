package dev.quoin.itests.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A minor version of etcd, and the compatibility level of the same name.
 *
 * @param minor 5 for etcd 3.5
 */
public record Release(int minor) {

    /** The etcd that every run has: Debian's, or the one that {@code ETCD} names. */
    public static final Release INSTALLED = named(EtcdLevel.NAME);

    /** The releases that {@code peers/build} builds from source. */
    public static final List<Release> NEWER = List.of(new Release(5), new Release(6), new Release(7));

    /** From a name such as {@code 3.5}. */
    public static Release named(String name) {
        return new Release(Integer.parseInt(name.substring("3.".length())));
    }

    /** The real servers of this run: those of {@code -Dreleases}, else all with {@code -Dfull}, else the installed one. */
    public static List<Release> tested() {
        String chosen = System.getProperty("releases", "");
        if (!chosen.isEmpty()) {
            return List.of(chosen.split(",")).stream().map(Release::named).toList();
        }
        List<Release> releases = new ArrayList<>(List.of(INSTALLED));
        if (Seeds.full()) {
            NEWER.stream().filter(release -> !release.equals(INSTALLED)).forEach(releases::add);
        }
        return releases;
    }

    /** The real server of this release. */
    public Path server() {
        return equals(INSTALLED) ? SystemEtcd.SERVER : program("etcd");
    }

    /** The real {@code etcdctl} of this release. */
    public Path etcdctl() {
        return equals(INSTALLED) ? SystemEtcd.CLIENT : program("etcdctl");
    }

    /** A program that {@code peers/build} installed in the directory of {@code -Dpeers}. */
    public Path program(String name) {
        Path program = Path.of(System.getProperty("peers", "target/peers"), toString(), name);
        if (!Files.isExecutable(program)) {
            throw new IllegalStateException(program + " is missing: run itests/compat/peers/build");
        }
        return program.toAbsolutePath();
    }

    /** Makes Quoin behave as this release. */
    public String flag() {
        return "--compatibility-level=" + this;
    }

    @Override
    public String toString() {
        return "3." + minor;
    }
}
