package dev.quoin.shell;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.Operations;
import java.util.List;

/** What may stand next in a line, for shells that complete it. */
record NextWords(Operations operations) {

    /** The words that may follow these, the first of which is a command with its scope; none where anything may. */
    List<String> after(List<String> words) {
        return switch (String.join(" ", words)) {
            case "quoin:backend" -> List.of("list", "switch");
            case "quoin:backend switch" ->
                operations.backends().stream().map(InstalledBackend::name).toList();
            case "quoin:bundle" -> List.of("start", "stop", "update", "revert", "install", "uninstall");
            case "quoin:bundle start",
                    "quoin:bundle stop",
                    "quoin:bundle update",
                    "quoin:bundle revert",
                    "quoin:bundle uninstall" ->
                operations.bundles(false).stream().map(BundleState::name).toList();
            default -> List.of();
        };
    }
}
