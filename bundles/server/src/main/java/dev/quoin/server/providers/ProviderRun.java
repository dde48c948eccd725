package dev.quoin.server.providers;

import dev.quoin.api.backend.ActiveBackend;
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
 * The providers of one run of a member. Before the run it checks those that have changed, and afterwards it records what they leave.
 *
 * <p>A run that begins during a change of its providers is <em>on trial</em> until {@link #confirm}. Its new providers are not
 * required, its end is not recorded, and the earlier providers may return with no check but that there is a log.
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
    private final Set<String> tried;

    private final boolean hasRecord;
    private final boolean returns;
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
        returns = record.onTrial() != null && providers.equals(record.providers());
        tried = new TreeSet<>();
        Set<String> changing = framework.changing();
        for (CoreService service : CoreService.values()) {
            List<ThirdParty> now = of(service, providers);
            List<ThirdParty> last = of(service, record.last());
            List<String> named = Stream.concat(
                            Stream.of(service.ownBundle()),
                            Stream.concat(now.stream(), last.stream()).map(ThirdParty::bundle))
                    .filter(changing::contains)
                    .toList();
            tried.addAll(named);
            if (!now.equals(last) || !named.isEmpty()) {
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

    /** Throws if the member must not take a store that it cannot read for a damaged one. */
    public void allowRepair(String damage) throws BootException {
        if (!returns && changed.stream().anyMatch(Set.of(CoreService.MVCC, CoreService.AUTH)::contains)) {
            throw refusal(damage);
        }
    }

    /** Returns whether files may stay open for the next run, which only Quoin's own providers can take over. */
    public boolean mayLeaveOpen() {
        return providers.isEmpty() && framework.thirdParties().isEmpty();
    }

    /** Throws unless the providers that have changed can read the files. It comes before any other use of the directory. */
    public void checkFiles(MemberDependencies with) throws IOException, BootException {
        DataCheck check = new DataCheck(
                directory, with.logs(), with.logReaders(), with.snapshots(), with.images(), with.v2stores());
        if (changed.isEmpty() || !(hasRecord || check.hasSegments())) {
            return;
        }
        with.logs().checkUnused(directory.wal());
        String problem = check.problem(returns ? Set.of() : changed, record.left(), returns ? 0 : applied(with));
        if (!problem.isEmpty()) {
            throw refusal(problem);
        }
        if (changed.contains(CoreService.MVCC)
                && !of(CoreService.MVCC, providers).equals(of(CoreService.MVCC, record.last()))) {
            with.disk().delete(directory.keptIndex());
        }
    }

    /** After a crash the record is old, and the store is the better witness of the log's end. */
    private long applied(MemberDependencies with) throws IOException {
        ActiveBackend backend = with.backend();
        // A new disk must prove itself on the log before the backend's files are read through it.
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

    /** Throws if the opened state is behind what the last providers left. Otherwise records this run, before it writes anything. */
    public synchronized void opened(Holdings.State found) throws IOException, BootException {
        Holdings.State left = record.left().state();
        if (!returns && ((left.durable() && found.durable()) || found.index() >= left.index())) {
            if (changed.contains(CoreService.MVCC) && found.revision() < left.revision()) {
                throw refusal("the keys are at revision " + found.revision() + ", and had reached " + left.revision());
            } else if (changed.contains(CoreService.AUTH) && found.authRevision() < left.authRevision()) {
                throw refusal("the users and roles are at revision " + found.authRevision() + ", and had reached "
                        + left.authRevision());
            }
        }
        Holdings holdings = new Holdings(logs.end(), found);
        boolean onTrial = !tried.isEmpty() && !returns;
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
            require();
        }
        // The change may have ended while the member was opening its data.
        confirm();
    }

    /** Ends the trial if its change has ended. */
    synchronized void confirm() {
        if (opened && record.onTrial() != null && framework.changing().stream().noneMatch(tried::contains)) {
            if (providers.stream().allMatch(provider -> framework.isInstalled(provider.bundle()))) {
                tryToStore(new ProviderRecord(ProviderRecord.VERSION, providers, null, record.left()));
                require();
            }
        }
    }

    /** Records what a run leaves that has ended without a fatal error. */
    public synchronized void closed(Holdings.State state) {
        // The directory may have been set aside.
        if (record.onTrial() == null && Files.exists(files.record())) {
            tryToStore(new ProviderRecord(ProviderRecord.VERSION, providers, null, new Holdings(logs.end(), state)));
        }
    }

    private void require() {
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

    /** The record on disk names the same providers, and what it says that they left is still a lower bound. */
    private void tryToStore(ProviderRecord next) {
        try {
            store(next);
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", files.record(), FailureText.of(e));
        }
    }
}
