package dev.quoin.shell;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.FeatureState;
import dev.quoin.api.operations.MemberState;
import dev.quoin.api.operations.Step;
import java.util.List;
import java.util.Locale;

/** Answers as tables. */
final class Tables {
    private static final double MEBIBYTE = 1 << 20;

    private Tables() {}

    static String status(MemberState member) {
        MemberState.Figures figures = member.figures();
        TextTable table = new TextTable("MEMBER", member.name())
                .row("state", member.ready() ? "serving" : "not serving: " + member.reason())
                .row("data directory", member.dataDirectory());
        if (figures.memberId() == 0) {
            // The zeros of a member that is away would read as a store that has lost everything.
            return table.toString();
        }
        return table.row("version", member.version())
                .row("id", Long.toHexString(figures.memberId()))
                .row("leader", figures.leaderId() == 0 ? "none" : Long.toHexString(figures.leaderId()))
                .row("term, applied index", figures.term() + ", " + figures.appliedIndex())
                .row("revision", Long.toString(figures.revision()))
                .row("backend", member.backend())
                .row("bytes, in use", figures.sizeOnDisk() + ", " + figures.sizeInUse())
                .toString();
    }

    static String bundles(List<BundleState> bundles) {
        TextTable table = new TextTable("NAME", "VERSION", "STATE", "UPDATED", "");
        bundles.forEach(bundle -> table.row(
                bundle.name(),
                bundle.version(),
                bundle.condition().name().toLowerCase(Locale.ROOT),
                bundle.updated() ? "yes" : "",
                bundle.reason()));
        return table.toString();
    }

    static String backends(List<InstalledBackend> engines) {
        TextTable table = new TextTable("NAME", "ACTIVE", "DURABLE", "BYTES", "IN USE");
        engines.forEach(engine -> table.row(
                engine.name(),
                engine.active() ? "yes" : "",
                engine.durable() ? "yes" : "no",
                engine.active() ? Long.toString(engine.sizeOnDisk()) : "",
                engine.active() ? Long.toString(engine.sizeInUse()) : ""));
        return table.toString();
    }

    static String features(List<FeatureState> features) {
        TextTable table = new TextTable("FEATURE", "INSTALLED");
        features.forEach(feature -> table.row(feature.name(), feature.installed() ? "yes" : ""));
        return table.toString();
    }

    static String line(Step step) {
        if (step.isLast()) {
            return step.operation() + ": " + step.text() + " (" + step.elapsedMillis() + " ms)";
        }
        boolean measured = step.amount().keysTotal() > 0 || step.amount().bytes() > 0;
        return "  " + step.text() + (measured ? ": " + copied(step.amount()) : "");
    }

    private static String copied(Step.Amount amount) {
        String keys = amount.keysTotal() == 0 ? "" : amount.keys() + " of " + amount.keysTotal() + " keys, ";
        String left = amount.millisLeft() < 0 ? "" : ", " + (amount.millisLeft() + 999) / 1000 + " s left";
        return String.format(
                Locale.ROOT,
                "%s%.1f MiB, %.1f MiB/s%s",
                keys,
                amount.bytes() / MEBIBYTE,
                amount.bytesPerSecond() / MEBIBYTE,
                left);
    }
}
