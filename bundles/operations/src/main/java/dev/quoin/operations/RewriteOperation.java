package dev.quoin.operations;

import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Step.Amount;
import dev.quoin.api.operations.Step.Outcome;
import dev.quoin.api.providers.DirectoryRewrite;
import dev.quoin.operations.work.RunningOperation;
import dev.quoin.os.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Runs the rewrite of the data directory as an operation: a defragmentation, and then the member's own files. */
record RewriteOperation(BundleContext context, BackendMigrations moves, Supplier<List<String>> notes) {

    private static final String AGAIN = "No data is lost. Remove the cause, and run quoin rewrite again.";

    /** Returns the result for the user, or null if the operation was canceled. */
    @Nullable
    String run(RunningOperation operation) throws OperationException {
        ServiceReference<DirectoryRewrite> reference = context.getServiceReference(DirectoryRewrite.class);
        DirectoryRewrite service = reference == null ? null : context.getService(reference);
        if (service == null) {
            throw new OperationException("the member is not running", "quoin status shows the cause.");
        }
        try {
            DirectoryRewrite.Rest rest = service.begin();
            return moves.defragment(operation) == null ? null : result(finish(operation, rest));
        } catch (CancellationException e) {
            operation.end(Outcome.CANCELLED, "canceled; some files have not been rewritten", "");
            return null;
        } catch (IOException e) {
            throw new OperationException(FailureText.of(e), AGAIN, e);
        } finally {
            context.ungetService(reference);
        }
    }

    private static List<Path> finish(RunningOperation operation, DirectoryRewrite.Rest rest) throws IOException {
        AtomicBoolean wanted = new AtomicBoolean(true);
        operation.cancelBy(() -> {
            wanted.set(false);
            return true;
        });
        return rest.run((step, bytes, bytesTotal) -> {
            String text =
                    switch (step) {
                        case SEGMENT -> "beginning a new WAL segment";
                        case CHECKPOINT -> MigrationMessages.doing(MoveProgress.Step.CHECKPOINT);
                        case SMALL_FILES -> "writing the small files";
                        case OLD_FILES -> "deleting the old files";
                    };
            if (bytes > 0 || !text.equals(operation.step().text())) {
                operation.now(text, new Amount(0, 0, bytes, 0, -1));
            }
            return wanted.get();
        });
    }

    private String result(List<Path> setAside) {
        StringBuilder text = new StringBuilder("the data directory was rewritten");
        notes.get().forEach(note -> text.append('\n').append(note));
        for (Path path : setAside) {
            text.append("\nwarning: ")
                    .append(path)
                    .append(" was not rewritten, because it was set aside or is not the member's own");
        }
        return text.toString();
    }
}
