package dev.quoin.etcdctl.v3;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Utf8;
import java.util.List;

/** The keys that a command's arguments name. The end is empty for a single key. */
record KeyRange(ByteString key, ByteString end) {

    /** From a key, an optional range end, and {@code --prefix} or {@code --from-key}. */
    static KeyRange of(Arguments arguments, List<String> words) {
        return of(
                words,
                arguments.has("prefix") && arguments.on("prefix"),
                arguments.has("from-key") && arguments.on("from-key"));
    }

    static KeyRange of(List<String> words, boolean prefix, boolean fromKey) {
        ByteString key = Utf8.bytes(words.get(0));
        if (prefix && fromKey) {
            throw Exit.badArguments("`--prefix` and `--from-key` cannot be set at the same time, choose one");
        }
        if (!prefix && !fromKey) {
            return new KeyRange(key, words.size() > 1 ? Utf8.bytes(words.get(1)) : ByteString.EMPTY);
        }
        if (words.size() > 1) {
            throw Exit.badArguments(
                    "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        }
        return new KeyRange(key.isEmpty() ? Keys.UNBOUNDED : key, prefix ? Keys.prefixEnd(key) : Keys.UNBOUNDED);
    }
}
