package dev.quoin.config;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the last good configuration of each key, saves them, and hands them on. One thread at a time. */
final class Synchronizer {
    private static final Logger LOG = LoggerFactory.getLogger(Synchronizer.class);

    /** Small properties take about thirty times their JSON on the heap, here and in Config Admin. */
    private static final int BYTES_MAX = 1 << 20;

    private final ByteString prefix;
    private final PidRules rules;
    private final StateFile state;
    private final Consumer<Map<String, JsonConfiguration>> target;

    private Map<String, JsonConfiguration> good = new TreeMap<>();
    private Map<String, JsonConfiguration> saved = Map.of();

    /** What was checked already, so that a bad value is logged once. */
    private Map<ByteString, KeyValue> seen = Map.of();

    private boolean tooLarge;

    Synchronizer(ByteString prefix, PidRules rules, StateFile state, Consumer<Map<String, JsonConfiguration>> target) {
        this.prefix = prefix;
        this.rules = rules;
        this.state = state;
        this.target = target;
    }

    /** Applies what was saved. Without a saved state, what the framework has stays until the cluster answers. */
    void restore() {
        try {
            state.read().forEach((pid, text) -> {
                try {
                    rules.check(pid);
                    good.put(pid, JsonConfiguration.parse(text));
                } catch (InvalidConfigurationException e) {
                    LOG.error("refused the saved configuration {}: {}", Keys.quoted(Keys.of(pid)), e.getMessage());
                }
            });
        } catch (IOException e) {
            LOG.error("cannot read {}, waiting for the cluster: {}", state.file(), e.toString());
        }
        if (!good.isEmpty()) {
            saved = good;
            target.accept(good);
        }
    }

    /** @param entries all keys with the prefix */
    void update(List<KeyValue> entries) {
        if (!fits(entries)) {
            return;
        }
        Map<String, JsonConfiguration> next = new TreeMap<>();
        Map<ByteString, KeyValue> checked = new HashMap<>();
        for (KeyValue entry : entries) {
            String pid = pid(entry);
            JsonConfiguration last = good.get(pid);
            if (last != null) {
                next.put(pid, last);
            }
            checked.put(entry.getKey(), entry);
            if (Objects.equals(entry, seen.get(entry.getKey()))) {
                continue;
            }
            try {
                rules.check(pid);
                if (!entry.getValue().isValidUtf8()) {
                    throw new InvalidConfigurationException("it is not UTF-8");
                }
                String text = entry.getValue().toStringUtf8();
                if (last == null || !last.text().equals(text)) {
                    next.put(pid, JsonConfiguration.parse(text));
                    LOG.info("took the configuration {} of revision {}", pid, entry.getModRevision());
                }
            } catch (InvalidConfigurationException e) {
                LOG.error(
                        "refused the configuration {} of revision {}{}: {}",
                        Keys.quoted(entry.getKey()),
                        entry.getModRevision(),
                        last == null ? "" : ", keeping the last good one",
                        e.getMessage());
            }
        }
        good = next;
        seen = checked;
        save();
        target.accept(good);
    }

    private String pid(KeyValue entry) {
        return entry.getKey().substring(prefix.size()).toStringUtf8();
    }

    private boolean fits(List<KeyValue> entries) {
        long bytes = 0;
        for (KeyValue entry : entries) {
            // The last good value stays if this one is invalid.
            JsonConfiguration last = good.get(pid(entry));
            bytes += entry.getKey().size()
                    + Math.max(
                            entry.getValue().size(),
                            last == null ? 0 : last.text().length());
        }
        if (bytes > BYTES_MAX && !tooLarge) {
            LOG.error(
                    "the prefix {} has more than {} MiB, keeping the last configurations; delete some keys",
                    Keys.quoted(prefix),
                    BYTES_MAX >> 20);
        }
        tooLarge = bytes > BYTES_MAX;
        return !tooLarge;
    }

    private void save() {
        try {
            if (!good.equals(saved)) {
                state.write(good);
                saved = good;
            }
        } catch (IOException e) {
            LOG.error(
                    "cannot write {}; a restart without the cluster would get older configurations: {}",
                    state.file(),
                    e.toString());
        }
    }
}
