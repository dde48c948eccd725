package dev.quoin.os;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Turns what users write into text. It is UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it. No code page is guessed. */
public final class Text {
    private Text() {}

    /**
     * Returns the text without its byte order mark.
     *
     * @throws IOException if the bytes are no text. The message gives the line and quotes nothing; the caller adds the file's name
     */
    public static String decode(byte[] bytes) throws IOException {
        StringWriter text = new StringWriter();
        try (UnicodeReader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            reader.transferTo(text);
        } catch (CharacterCodingException e) {
            throw refusal(ofPem(bytes), '\uFFFD', "the text is neither UTF-8 nor UTF-16 with a byte order mark");
        }
        if (text.getBuffer().indexOf("\0") >= 0) {
            throw refusal(text.toString(), '\0', "the text has zero bytes, as UTF-16 without a byte order mark has");
        }
        return text.toString();
    }

    /** Returns the text of a PEM file, with U+FFFD for what cannot be decoded. Its blocks are ASCII, and etcd allows any bytes around them. */
    public static String ofPem(byte[] bytes) {
        try (UnicodeReader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            // The first read chooses the encoding.
            int unused = reader.read(new char[0]);
            return new String(bytes, Charset.forName(reader.getEncoding()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static IOException refusal(String text, char wrong, String cause) {
        long breaks =
                text.chars().takeWhile(c -> c != wrong).filter(c -> c == '\n').count();
        return new IOException("line " + (breaks + 1) + ": " + cause + "; save it as UTF-8");
    }
}
