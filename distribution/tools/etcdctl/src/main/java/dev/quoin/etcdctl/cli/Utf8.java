package dev.quoin.etcdctl.cli;

import com.google.protobuf.ByteString;
import dev.quoin.os.SystemFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;

/**
 * Keys and values are bytes, but are handled as strings: a byte that is not valid UTF-8 stands as a lone surrogate from U+DC80
 * to U+DCFF, so that any bytes survive the round trip.
 */
public final class Utf8 {
    private static final int ESCAPE = 0xDC00;

    private Utf8() {}

    public static String text(ByteString bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes.toByteArray());
        CharBuffer out = CharBuffer.allocate(in.remaining());
        while (decoder.decode(in, out, true).isError()) {
            out.put(escape(in.get()));
        }
        return out.flip().toString();
    }

    public static ByteString bytes(String text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        int start = 0;
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (isEscape(text.codePointAt(i))) {
                out.writeBytes(text.substring(start, i).getBytes(StandardCharsets.UTF_8));
                out.write(text.charAt(i));
                start = i + 1;
            }
        }
        out.writeBytes(text.substring(start).getBytes(StandardCharsets.UTF_8));
        return ByteString.copyFrom(out.toByteArray());
    }

    static char escape(int oneByte) {
        return (char) (ESCAPE | (oneByte & 0xFF));
    }

    static boolean isEscape(int codePoint) {
        return codePoint >= ESCAPE + 0x80 && codePoint <= ESCAPE + 0xFF;
    }

    /** The JVM replaces bytes of its arguments that it cannot decode; Linux still has the originals. */
    public static List<String> arguments(String[] decoded) {
        if (String.join("", decoded).indexOf('\uFFFD') < 0) {
            return List.of(decoded);
        }
        try {
            String[] all = text(ByteString.copyFrom(Files.readAllBytes(SystemFiles.proc("self/cmdline"))))
                    .split("\0", -1);
            return List.of(all).subList(all.length - 1 - decoded.length, all.length - 1);
        } catch (IOException e) {
            return List.of(decoded);
        }
    }
}
