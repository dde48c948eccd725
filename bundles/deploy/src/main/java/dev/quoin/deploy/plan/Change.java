package dev.quoin.deploy.plan;

import dev.quoin.deploy.format.Artifact;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One operation on a member.
 *
 * @param name the bundle or the engine; empty for an install
 * @param jars the bundles to install, or the one new version of an update
 */
public record Change(Kind kind, String name, List<Artifact> jars) {
    /** The operations in their preferred order, in which a new filter or engine works before the old one is removed. */
    public enum Kind {
        INSTALL,
        UPDATE,
        REVERT,
        START,
        SWITCH,
        UNINSTALL,
        STOP
    }

    public static Change of(Kind kind, String name) {
        return new Change(kind, name, List.of());
    }

    /** Returns the names of the bundles that it changes. */
    public List<String> bundles() {
        return switch (kind) {
            case INSTALL -> jars.stream().map(Artifact::name).toList();
            case SWITCH -> List.of();
            default -> List.of(name);
        };
    }

    /** Returns whether it replaces one version of a bundle with another. */
    public boolean replaces() {
        return kind == Kind.UPDATE || kind == Kind.REVERT;
    }

    public String describe() {
        String labels = jars.stream().map(Artifact::label).collect(Collectors.joining(", "));
        return switch (kind) {
            case INSTALL -> "install " + labels;
            case UPDATE -> "update to " + labels;
            case REVERT -> "revert " + name + " to the distribution's version";
            case START -> "start " + name;
            case SWITCH -> "switch the engine to " + name;
            case UNINSTALL -> "uninstall " + name;
            case STOP -> "stop " + name;
        };
    }
}
