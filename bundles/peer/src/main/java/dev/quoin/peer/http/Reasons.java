package dev.quoin.peer.http;

import dev.quoin.gocompat.pem.TlsAlerts;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.TimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletionException;

/** Words a connection failure as etcd does, since operators search the logs for those texts. */
public final class Reasons {
    private Reasons() {}

    public static String of(Throwable failure) {
        Throwable cause = cause(failure);
        if (cause instanceof ConnectTimeoutException || cause instanceof TimeoutException) {
            return "i/o timeout";
        }
        if (cause instanceof ClosedChannelException) {
            return "EOF";
        }
        String text = String.valueOf(cause.getMessage());
        if (isRefusal(cause)) {
            return "connect: connection refused";
        }
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : TlsAlerts.reworded(text);
    }

    /** Whether the last connection attempt failed with "connection refused". */
    public static boolean refused(Throwable failure) {
        Throwable cause = cause(failure);
        return isRefusal(cause instanceof IOException && cause.getCause() != null ? cause.getCause() : cause);
    }

    private static boolean isRefusal(Throwable cause) {
        return cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).contains("refused");
    }

    private static Throwable cause(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof DecoderException || cause instanceof CompletionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
