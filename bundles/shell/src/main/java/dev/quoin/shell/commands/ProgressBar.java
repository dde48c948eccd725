package dev.quoin.shell.commands;

import dev.quoin.rpc.admin.OperationEvent;

/** How far a copy is, in one line that begins with what matters most: a narrow terminal cuts its end. */
final class ProgressBar {
    private static final int WIDTH = 20;

    private ProgressBar() {}

    /** A bar where the keys are known; a checkpoint has only bytes. */
    static String of(OperationEvent event) {
        String left = event.getMillisLeft() < 0 ? "" : ", " + Sizes.millis(event.getMillisLeft()) + " left";
        String bytes = Sizes.bytes(event.getBytes()) + ", " + Sizes.bytes(event.getBytesPerSecond()) + "/s";
        if (event.getKeysTotal() == 0) {
            return event.getStep() + left + "  " + bytes;
        }
        double part = Math.min(1, (double) event.getKeys() / event.getKeysTotal());
        int filled = (int) (part * WIDTH);
        return "[" + "#".repeat(filled) + " ".repeat(WIDTH - filled) + "] " + (int) (part * 100) + " %" + left + "  "
                + event.getStep() + "  " + bytes;
    }
}
