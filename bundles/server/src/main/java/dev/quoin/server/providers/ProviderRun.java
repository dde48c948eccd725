package dev.quoin.server.providers;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.os.FailureText;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards a member's data against a change of providers, from one start of the member to its stop. At the start, it checks that the
 * changed providers can read the data. At the stop, it records the log's end and the store's revisions for the next start's check.
 *
 * <p>A run that starts while an operation is changing its providers is <em>on trial</em> until {@link #confirm}. During the trial, the new
 * providers are not recorded as required, and a stop records nothing. After a rollback to the earlier providers, the only check is that
 * the log exists.
 */
public final class ProviderRun {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderRun.class);

    private final ProviderGuard.Framework framework;
    private final DataDirectory directory;
    private final ProviderFiles files;
    private final WatchedLogs logs;
    private final List<ThirdParty> providers;
    private final Set<CoreService> changed = EnumSet.noneOf(CoreService.class);

    /** The bundles whose change puts this run on trial. */
    private final Set<String> bundlesOnTrial;

    private final boolean hasRecord;

    /** Whether the previous run was on trial, and this run has the providers from before that trial. */
    private final boolean rolledBack;

    private ProviderRecord record;
    private boolean opened;

    ProviderRun(ProviderGuard.Framework framework, DataDirectory directory, WriteAheadLogs logs) throws IOException {
        this.framework = framework;
        this.directory = directory;
        this.files = new ProviderFiles(directory.snap());
        this.logs = new WatchedLogs(logs);
        Optional<ProviderRecord> stored = files.read();
        hasRecord = stored.isPresent();
        record = stored.orElse(ProviderRecord.NONE);
        providers = framework.thirdParties();
        rolledBack = record.onTrial() != null && providers.equals(record.providers());
        bundlesOnTrial = new TreeSet<>();
        Set<String> changing = framework.changing();
        for (CoreService service : CoreService.values()) {
            List<ThirdParty> now = of(service, providers);
            List<ThirdParty> last = of(service, record.last());
            List<String> changingBundles = Stream.concat(
                            Stream.of(service.ownBundle()),
                            Stream.concat(now.stream(), last.stream()).map(ThirdParty::bundle))
                    .filter(changing::contains)
                    .toList();
            bundlesOnTrial.addAll(changingBundles);
            if (!now.equals(last) || !changingBundles.isEmpty()) {
                changed.add(service);
            }
        }
    }

    private static List<ThirdParty> of(CoreService service, List<ThirdParty> all) {
        return all.stream().filter(provider -> provider.service() == service).toList();
    }

    /** Returns the WAL that the member must use. */
    public WriteAheadLogs logs() {
        return logs;
    }

    /**
     * Throws if the member must not repair an unreadable store. After a change of the provider of MVCC, auth or stores, the fault may be the new
     * provider's and not the store's.
     */
    public void checkRepairAllowed(String damage) throws BootException {
        if (!rolledBack
                && changed.stream()
                        .anyMatch(Set.of(CoreService.MVCC, CoreService.AUTH, CoreService.STORES)::contains)) {
            throw refusal(damage);
        }
    }

    /** Returns whether files may stay open for the next run. Only Quoin's own providers can take over open files. */
    public boolean mayLeaveOpen() {
        return providers.isEmpty() && framework.thirdParties().isEmpty();
    }

    /** Throws unless the changed providers can read the files. Call it before any other use of the data directory. */
    public void checkFiles(MemberDependencies dependencies) throws IOException, BootException {
        framework.inspect(directory);
        DataCheck check = new DataCheck(
                directory,
                dependencies.logs(),
                dependencies.logReaders(),
                dependencies.snapshots(),
                dependencies.images(),
                dependencies.v2stores());
        if (changed.isEmpty() || !(hasRecord || check.hasSegments())) {
            return;
        }
        dependencies.logs().checkUnused(directory.wal());
        Optional<String> problem = check.problem(
                rolledBack ? Set.of() : changed, record.left(), rolledBack ? 0 : appliedIndexToReach(dependencies));
        if (problem.isPresent()) {
            throw refusal(problem.get());
        }
        if (!rolledBack && !of(CoreService.STORES, providers).equals(of(CoreService.STORES, record.last()))) {
            checkStore(dependencies.backend());
        }
        if (changed.contains(CoreService.MVCC)
                && !of(CoreService.MVCC, providers).equals(of(CoreService.MVCC, record.last()))) {
            dependencies.disk().delete(directory.keptIndex());
        }
    }

    /** A store that other providers have wrapped looks damaged, and the start would replace it. */
    private void checkStore(ActiveBackend backend) throws IOException, BootException {
        try {
            if (backend.exists(directory.snap())) {
                try (StateStore store = backend.open(directory.snap())) {
                    var unused = ConsistentIndex.read(store);
                }
            }
        } catch (DamagedStoreException | CorruptRecordException e) {
            throw refusal("the store cannot be read (" + FailureText.of(e) + ")");
        }
    }

    /**
     * Returns the store's applied index, which a changed WAL provider's log must reach, or 0 if that check does not apply. The record alone
     * is not enough, because it is outdated after a crash.
     */
    private long appliedIndexToReach(MemberDependencies dependencies) throws IOException {
        ActiveBackend backend = dependencies.backend();
        // Do not open the store through a changed disk provider, which has not been checked on the log yet.
        if (!changed.contains(CoreService.WAL)
                || changed.contains(CoreService.DISK)
                || providers.equals(record.last())
                || !backend.exists(directory.snap())
                || !backend.durable(directory.snap())) {
            return 0;
        }
        try (StateStore store = backend.open(directory.snap())) {
            return ConsistentIndex.read(store);
        }
    }

    private BootException refusal(String problem) {
        return new BootException("the data in " + directory.root() + " was written with " + describe(record.last())
                + ", and is not found whole with " + describe(providers) + ": " + problem
                + ". Nothing was repaired or deleted; go back to the earlier providers"
                + " (docs/hot-swap.md#providers-and-their-data)");
    }

    private String describe(List<ThirdParty> all) {
        return changed.stream()
                .map(service -> of(service, all).isEmpty()
                        ? "the " + service.label() + " of " + service.ownBundle()
                        : of(service, all).stream()
                                .map(provider -> provider.bundle() + " " + provider.version())
                                .collect(Collectors.joining(" and ", "the " + service.label() + " of ", "")))
                .collect(Collectors.joining(", "));
    }

    /**
     * Records this run's providers, or throws if the opened store's revisions are lower than the recorded ones. Call it before the member
     * writes anything.
     */
    public synchronized void opened(Holdings.State found) throws IOException, BootException {
        Holdings.State left = record.left().state();
        if (!rolledBack && ((left.durable() && found.durable()) || found.index() >= left.index())) {
            if (changed.contains(CoreService.MVCC) && found.revision() < left.revision()) {
                throw refusal("the keys are at revision " + found.revision() + ", and had reached " + left.revision());
            } else if (changed.contains(CoreService.AUTH) && found.authRevision() < left.authRevision()) {
                throw refusal("the users and roles are at revision " + found.authRevision() + ", and had reached "
                        + left.authRevision());
            }
        }
        Holdings holdings = new Holdings(logs.end(), found);
        boolean onTrial = !bundlesOnTrial.isEmpty() && !rolledBack;
        ProviderRecord next = onTrial
                ? new ProviderRecord(ProviderRecord.VERSION, record.providers(), providers, holdings)
                : new ProviderRecord(ProviderRecord.VERSION, providers, null, holdings);
        if (providers.equals(record.last())) {
            tryToStore(next);
        } else {
            store(next);
        }
        opened = true;
        if (!onTrial) {
            recordRequiredBundles();
        }
        // The change may have ended while the member was opening its data.
        confirm();
    }

    /** Ends the trial if the operation that changed the providers has ended. */
    synchronized void confirm() {
        if (opened && record.onTrial() != null && framework.changing().stream().noneMatch(bundlesOnTrial::contains)) {
            if (providers.stream().allMatch(provider -> framework.isInstalled(provider.bundle()))) {
                tryToStore(new ProviderRecord(ProviderRecord.VERSION, providers, null, record.left()));
                recordRequiredBundles();
            }
        }
    }

    /** Records the log's end and the store's state after a stop without a fatal error. */
    public synchronized void closed(Holdings.State state) {
        // The directory may have been set aside.
        if (record.onTrial() == null && Files.exists(files.record())) {
            tryToStore(new ProviderRecord(ProviderRecord.VERSION, providers, null, new Holdings(logs.end(), state)));
        }
    }

    private void recordRequiredBundles() {
        try {
            files.setRequired(providers.stream()
                    .map(ThirdParty::bundle)
                    .filter(framework::isInstalled)
                    .collect(Collectors.toSet()));
        } catch (IOException e) {
            LOG.warn("cannot record the required providers in {}: {}", directory.snap(), FailureText.of(e));
        }
    }

    private void store(ProviderRecord next) throws IOException {
        if (!next.equals(record)) {
            files.write(next);
            record = next;
        }
    }

    /**
     * Writes the record, and only logs a failure. That is safe because the record on disk names the same providers, and its positions are
     * still lower bounds.
     */
    private void tryToStore(ProviderRecord next) {
        try {
            store(next);
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", files.record(), FailureText.of(e));
        }
    }
}
