package dev.quoin.itests.operations.torture;

import dev.quoin.itests.operations.GuardBundle;
import dev.quoin.itests.operations.torture.Fault.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/** The endless sequence of faults of a seed: a fixed opening, then rounds that update and stop every bundle in random order. */
final class Schedule {
    /** The most telling faults, so that a short run has them. An archive hides some faults of a bundle's first update. */
    static final List<Fault> OPENING = List.of(
            new Fault(Kind.KILL_ALL, 0, "", false),
            new Fault(Kind.UPDATE, 0, "dev.quoin.v3", false),
            new Fault(Kind.RESTART, Fault.LEADER, "", true),
            new Fault(Kind.UPDATE, 1, "dev.quoin.auth", false),
            new Fault(Kind.UPDATE, 0, GuardBundle.NAME, false),
            new Fault(Kind.UPDATE, 0, "dev.quoin.limits", false),
            new Fault(Kind.UPDATE, 0, "dev.quoin.metrics", false),
            new Fault(Kind.STOP, 1, GuardBundle.NAME, false),
            new Fault(Kind.SWITCH_ENGINE, 2, "", true),
            new Fault(Kind.STOP, 2, "dev.quoin.wal", false),
            new Fault(Kind.KILL, Fault.LEADER, "", true),
            new Fault(Kind.KILL_ALL, 2, "", true));

    private static final List<Kind> OTHER_KINDS = List.of(
            Kind.KILL, Kind.KILL, Kind.KILL_ALL, Kind.RESTART, Kind.RESTART, Kind.SWITCH_ENGINE, Kind.SWITCH_ENGINE);
    private static final int OTHER_KINDS_PER_ROUND = 5;

    /** The member refuses to change these. */
    private static final Pattern OSGI_RUNTIME = Pattern.compile("org\\.osgi\\..*|org\\.apache\\.felix\\..*");

    private static final String CANNOT_STOP_ITSELF = "dev.quoin.operations";

    private final List<String> bundles;
    private final Random random;
    private final Deque<Fault> faults = new ArrayDeque<>(OPENING);

    Schedule(long seed, List<String> installed) {
        bundles = installed.stream()
                .filter(OSGI_RUNTIME.asMatchPredicate().negate())
                .sorted()
                .toList();
        random = new Random(seed);
        addRound();
    }

    private void addRound() {
        List<Fault> round = new ArrayList<>();
        for (String bundle : bundles) {
            round.add(fault(Kind.UPDATE, bundle));
            if (!bundle.equals(CANNOT_STOP_ITSELF)) {
                round.add(fault(Kind.STOP, bundle));
            }
        }
        for (int i = 0; i < OTHER_KINDS_PER_ROUND; i++) {
            OTHER_KINDS.forEach(kind -> round.add(fault(kind, "")));
        }
        Collections.shuffle(round, random);
        faults.addAll(round);
    }

    private Fault fault(Kind kind, String bundle) {
        // The first member does not require its filters, so it serves without one that is stopped.
        int first = kind == Kind.STOP && Plugins.FILTERS.contains(bundle) ? 1 : Fault.LEADER;
        return new Fault(kind, random.nextInt(first, 3), bundle, random.nextBoolean());
    }

    Fault next() {
        if (faults.isEmpty()) {
            addRound();
        }
        return faults.remove();
    }

    List<String> bundles() {
        return bundles;
    }
}
