package dev.quoin.server;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StoreInUseException;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.os.FailureText;
import dev.quoin.os.SystemErrors;
import dev.quoin.server.bootstrap.BootException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Describes why a member stops or does not start. If the storage engine may be the cause, it names the way back. */
final class FatalText {

    private static final int CAUSES_MAX = 16;

    private FatalText() {}

    static String of(Throwable failure) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        boolean ofEngine = causes.stream().anyMatch(BackendException.class::isInstance)
                && causes.stream().noneMatch(FatalText::hasOtherRemedy);
        return FailureText.of(failure)
                + (ofEngine
                        ? ". If the storage engine keeps the member from running, move <data-dir>/member/snap/backend away"
                                + " and start without --storage-backend; the member then rebuilds its store on the default engine"
                                + " (docs/recovery.md#a-failing-engine-or-plugin)"
                        : "");
    }

    private static boolean hasOtherRemedy(Throwable cause) {
        return cause instanceof NoSpaceException
                || cause instanceof StoreInUseException
                || cause instanceof DamagedImageException
                || cause instanceof BootException
                || cause instanceof AccessDeniedException
                || SystemErrors.isDiskFull(cause);
    }
}
