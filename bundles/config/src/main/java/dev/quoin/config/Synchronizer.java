package dev.quoin.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.config.Report.Checked;
import dev.quoin.config.StateFile.Section;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the last good configuration of each key, saves them, and hands them on. Any thread. */
final class Synchronizer {
    private static final Logger LOG = LoggerFactory.getLogger(Synchronizer.class);

    /** Small properties take about thirty times their JSON on the heap, here and in Config Admin. */
    private static final int BYTES_MAX = 1 << 20;

    private final ByteString prefix;
    private final PidRules rules;
    private final StateFile state;
    private final Report report;
    private final Consumer<Map<String, JsonConfiguration>> target;

    private Map<String, JsonConfiguration> good = new TreeMap<>();

    /** What was checked already, so that a bad value is logged once. */
    private Map<KeyValue, Checked> seen = Map.of();

    private boolean tooLarge;

    /** The number of complete listings so far. */
    private long listings;

    private boolean following;

    /** What {@link #updateOne} has taken for each PID since the last complete listing. */
    private final Map<String, List<KeyValue>> polled = new HashMap<>();

    Synchronizer(
            ByteString prefix,
            PidRules rules,
            StateFile state,
            Report report,
            Consumer<Map<String, JsonConfiguration>> target) {
        this.prefix = prefix;
        this.rules = rules;
        this.state = state;
        this.report = report;
        this.target = target;
    }

    /** Applies what was saved. Without a saved state, what the framework has stays until the cluster answers. */
    synchronized void restore() {
        state.get(Section.VALUES).forEach((pid, text) -> {
            try {
                rules.check(pid);
                // Release 1.5.0 stored a text with its byte order mark.
                good.put(pid, JsonConfiguration.parse(JsonConfiguration.decode(text.getBytes(UTF_8))));
            } catch (InvalidConfigurationException e) {
                LOG.error("refused the saved configuration {}: {}", Keys.quoted(Keys.of(pid)), e.getMessage());
            }
        });
        if (!good.isEmpty()) {
            target.accept(good);
        }
    }

    /** Records that the prefix cannot be followed, until the next {@link #update}. */
    synchronized void stalled() {
        following = false;
    }

    /** Returns the number to pass to {@link #updateOne} while the prefix is not being followed, and otherwise empty. */
    synchronized OptionalLong stalledAt() {
        return following ? OptionalLong.empty() : OptionalLong.of(listings);
    }

    /**
     * Replaces the configurations of one PID, including its factory configurations and targeted PIDs, and keeps all others. It does
     * nothing if a complete listing, which may be newer, has arrived since {@link #stalledAt}.
     */
    synchronized void updateOne(String pid, List<KeyValue> entries, long stalledAt) {
        if (stalledAt != listings || entries.equals(polled.get(pid)) || !fits(entries)) {
            return;
        }
        polled.put(pid, entries);
        Set<String> present = entries.stream().map(this::pid).collect(Collectors.toSet());
        Map<String, JsonConfiguration> next = new TreeMap<>(good);
        next.keySet().removeIf(name -> name.split("[|~]", 2)[0].equals(pid) && !present.contains(name));
        entries.forEach(entry -> check(entry, next));
        if (!next.equals(good)) {
            seen = Map.of();
            apply(next);
        }
    }

    private void apply(Map<String, JsonConfiguration> next) {
        good = next;
        Map<String, String> texts = new HashMap<>();
        good.forEach((pid, configuration) -> texts.put(pid, configuration.text()));
        state.set(Section.VALUES, texts);
        state.save();
        target.accept(good);
    }

    /** @param entries all keys with the prefix */
    synchronized void update(List<KeyValue> entries) {
        listings++;
        following = true;
        polled.clear();
        if (!fits(entries)) {
            report.problem("the prefix has more than " + (BYTES_MAX >> 20) + " MiB; delete some of its keys");
            return;
        }
        Map<String, JsonConfiguration> next = new TreeMap<>();
        Map<KeyValue, Checked> checked = new HashMap<>();
        List<Checked> inOrder = new ArrayList<>();
        Map<String, String> revisions = new HashMap<>();
        for (KeyValue entry : entries) {
            String pid = pid(entry);
            JsonConfiguration last = good.get(pid);
            if (last != null) {
                next.put(pid, last);
            }
            Checked known = seen.get(entry);
            Checked result = known == null ? check(entry, next) : known;
            checked.put(entry, result);
            inOrder.add(result);
            if (result.lastGood() > 0) {
                revisions.put(pid, Long.toString(result.lastGood()));
            }
        }
        seen = checked;
        state.set(Section.REVISIONS, revisions);
        apply(next);
        report.checked(inOrder);
    }

    /** Puts a valid value into the map, in place of the last good one. */
    private Checked check(KeyValue entry, Map<String, JsonConfiguration> configurations) {
        String pid = pid(entry);
        JsonConfiguration last = configurations.get(pid);
        try {
            rules.check(pid);
            String text = JsonConfiguration.decode(entry.getValue().toByteArray());
            if (last == null || !last.text().equals(text)) {
                configurations.put(pid, JsonConfiguration.parse(text));
                LOG.info("took the configuration {} of revision {}", pid, entry.getModRevision());
            }
            return new Checked(pid, entry.getModRevision(), entry.getModRevision(), "");
        } catch (InvalidConfigurationException e) {
            LOG.error(
                    "refused the configuration {} of revision {}{}: {}",
                    Keys.quoted(entry.getKey()),
                    entry.getModRevision(),
                    last == null ? "" : ", keeping the last good one",
                    e.getMessage());
            String saved = state.get(Section.REVISIONS).getOrDefault(pid, "");
            long lastGood = last != null && saved.matches("[0-9]{1,18}") ? Long.parseLong(saved) : 0;
            return new Checked(pid, entry.getModRevision(), lastGood, String.valueOf(e.getMessage()));
        }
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
}
