package dev.quoin.itests.support;

import java.util.Arrays;
import java.util.List;

/** Quoin's earlier releases, oldest first. Tests take their sources from the Git history. {@link Release} is a release of etcd. */
public enum QuoinRelease {
    /** The first of the three builds before 1.0.0 that {@code distribution/early-builds.md} describes. */
    EARLY_BUILD_1("4673fa6e", "0.1.0-SNAPSHOT"),
    EARLY_BUILD_2("a66e5eef", "0.1.0-SNAPSHOT"),
    EARLY_BUILD_3("009135ff", "0.1.0-SNAPSHOT"),
    V1_0_0("e1b16f58", "1.0.0"),
    V1_1_0("38322e2e", "1.1.0"),
    V1_2_0("3e71d0c8", "1.2.0"),
    V1_3_0("0c34067b", "1.3.0"),
    V1_4_0("1b2bee74", "1.4.0");

    private final String commit;
    private final String version;

    QuoinRelease(String commit, String version) {
        this.commit = commit;
        this.version = version;
    }

    /** Returns the abbreviated commit, which also names the release's folders of test data and of built files. */
    public String commit() {
        return commit;
    }

    /** Returns the Maven version. */
    public String version() {
        return version;
    }

    /** Returns this release and all later ones. */
    public List<QuoinRelease> andLater() {
        return Arrays.stream(values())
                .filter(release -> release.compareTo(this) >= 0)
                .toList();
    }
}
