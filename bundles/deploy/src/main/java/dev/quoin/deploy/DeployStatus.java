package dev.quoin.deploy;

import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import dev.quoin.deploy.format.Inspection;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.local.Inspector;
import dev.quoin.deploy.local.PublicKeys;
import dev.quoin.deploy.rollout.Documents;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Adds the deployment to the member's status. A query must not block, so {@link DeployLoop} refreshes what needs I/O. */
final class DeployStatus implements StatusSource {
    private final Supplier<Progress> progress;
    private final Documents documents;
    private final PublicKeys keys;
    private final Inspector inspector;
    private volatile List<String> differences = List.of();
    private volatile List<String> notes = List.of();
    private volatile String error = "";

    DeployStatus(Supplier<Progress> progress, Documents documents, PublicKeys keys, Inspector inspector) {
        this.progress = progress;
        this.documents = documents;
        this.keys = keys;
        this.inspector = inspector;
    }

    /** Compares the member with its deployment again. */
    void refresh(String keyProblem) {
        List<String> found = new ArrayList<>(keys.problems());
        found.addAll(List.of(keyProblem, documents.obstacle(), documents.unverified()));
        found.removeIf(String::isEmpty);
        List<String> foundNotes = List.of();
        if (documents.current().serial() > 0) {
            Inspection inspection = inspector.inspect();
            found.addAll(inspection.differences());
            foundNotes = inspection.notes();
        }
        differences = found;
        notes = foundNotes;
    }

    /** Sets why the last step failed, or the empty string, and returns whether that is a change. */
    boolean setError(String text) {
        boolean changed = !text.equals(error);
        error = text;
        return changed;
    }

    @Override
    public Map<String, Map<String, String>> sections() {
        Progress now = progress.get();
        Map<String, String> entries =
                new HashMap<>(Map.of("serial", Long.toString(now.serial()), "state", now.state()));
        if (now.outcome() == Outcome.ROLLING && now.phase() != Progress.Phase.BLOCKED) {
            // The server then does not compare this member's plugins with the others'.
            entries.put("rollout", "in progress");
        }
        return Map.of("deployment", entries);
    }

    @Override
    public List<Problem> problems() {
        Progress now = progress.get();
        List<String> problems = new ArrayList<>(differences);
        if (now.phase() == Progress.Phase.BLOCKED) {
            problems.add("the member cannot follow deployment " + now.serial() + ": " + now.activity());
        }
        if (!error.isEmpty()) {
            problems.add("the member cannot follow deployments: " + error);
        }
        return problems.stream().map(Problem.Code.DEPLOYMENT::with).toList();
    }

    @Override
    public List<String> notes() {
        return notes;
    }
}
