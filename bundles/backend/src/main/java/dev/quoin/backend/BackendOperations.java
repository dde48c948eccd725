package dev.quoin.backend;

import dev.quoin.api.backend.Backends;
import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.EngineSwitch;
import dev.quoin.backend.migration.Migration;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operator's commands: list the engines, switch, defragment. */
final class BackendOperations implements Backends, EngineSwitch {

    private final EngineRegistry offer;
    private final ActiveStore active;
    private final Supplier<String> missingEngine;

    BackendOperations(EngineRegistry offer, ActiveStore active, Supplier<String> missingEngine) {
        this.missingEngine = missingEngine;
        this.offer = offer;
        this.active = active;
    }

    @Override
    public List<InstalledBackend> list() {
        BufferedStore store = active.current();
        return offer.all().stream()
                .map(engine -> store != null && store.engine().equals(engine.name())
                        ? new InstalledBackend(
                                engine.name(), true, engine.durable(), store.sizeOnDisk(), store.sizeInUse())
                        : new InstalledBackend(engine.name(), false, engine.durable(), 0, 0))
                .toList();
    }

    @Override
    public StoreMove switchTo(String name, Consumer<MoveProgress> progress) throws MoveRefusedException {
        return active.switchTo(name, null, progress);
    }

    @Override
    public StoreMove switchTo(String name, Duration trial, CallCounter calls, Consumer<MoveProgress> progress)
            throws MoveRefusedException {
        return active.switchTo(name, null, new Migration.Trial(trial, calls), progress);
    }

    @Override
    public StoreMove defragment(Consumer<MoveProgress> progress) throws MoveRefusedException {
        BufferedStore store = active.current();
        if (store == null) {
            throw ActiveStore.notServing();
        }
        return store.rewrite(progress);
    }

    @Override
    public @Nullable StoreMove current() {
        BufferedStore store = active.current();
        return store == null ? null : store.move();
    }

    @Override
    public String missingEngine() {
        return missingEngine.get();
    }
}
