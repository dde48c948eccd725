package dev.quoin.settings.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.net.EtcdUrls;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The values of all flags: those given, and the defaults of the level in force for the others. */
public final class Settings {
    private final FlagTable table;
    private final Map<String, Object> given = new LinkedHashMap<>();
    /** The flags that the user set, as opposed to those {@link #replace derived} from other values. */
    private final Set<String> explicit = new LinkedHashSet<>();

    private boolean readsAs33;

    public Settings(FlagTable table) {
        this.table = table;
    }

    public FlagTable table() {
        return table;
    }

    /** Takes a value from the user. The last one wins. */
    public void give(Flag flag, String text) throws FlagValueException {
        give(flag, parse(flag, text));
    }

    /** etcd 3.3 takes any origin, such as {@code https://example.com}; later versions require a port. */
    public Object parse(Flag flag, String text) throws FlagValueException {
        return flag.kind() == Kind.ORIGINS && readsAs33() ? EtcdUrls.anyOrigins(text) : flag.parse(text);
    }

    /** Says that the level will turn out to be 3.3, for the values that are read before it. */
    public void readAs33() {
        readsAs33 = true;
    }

    public boolean readsAs33() {
        return readsAs33 || level() == Level.V3_3;
    }

    public void give(Flag flag, Object value) {
        given.put(flag.name(), value);
        explicit.add(flag.name());
    }

    /** Sets a value that follows from others. */
    public void replace(String name, Object value) {
        given.put(table.get(name).name(), value);
    }

    /** Drops a value and its default, where etcd empties it. */
    public void clear(String name) {
        replace(name, table.get(name).kind() == Kind.STRING ? "" : List.of());
    }

    public boolean isExplicit(String name) {
        return explicit.contains(name);
    }

    public Set<String> explicit() {
        return explicit;
    }

    /** Forgets a flag that the level in force does not know. */
    public void forget(String name) {
        given.remove(name);
        explicit.remove(name);
    }

    /** True if there is a value that does not depend on the level, or one was given. */
    public boolean isSettled(Flag flag) {
        return given.containsKey(flag.name()) || isLevelChosen() || !flag.defaultDependsOnLevel();
    }

    public boolean isLevelChosen() {
        return given.containsKey("compatibility-level");
    }

    /** The level chosen, else the one whose defaults the launcher itself goes by. */
    public Level level() {
        return Level.named((String) given.getOrDefault("compatibility-level", ""))
                .orElse(Level.DEFAULT);
    }

    public Object value(Flag flag) {
        Object value = given.get(flag.name());
        if (value != null) {
            return value;
        }
        String text = flag.defaultAt(level());
        try {
            return text.isEmpty() && flag.kind() == Kind.CHOICE ? "" : flag.parse(text);
        } catch (FlagValueException e) {
            throw new IllegalStateException("default of " + flag.name() + ": " + e.getMessage(), e);
        }
    }

    /** A {@link String}, {@link Long}, {@link Boolean} or {@link List}, by the flag's kind. */
    public Object value(String name) {
        return value(table.get(name));
    }

    public String text(String name) {
        return (String) value(table.get(name));
    }

    public long number(String name) {
        return (Long) value(table.get(name));
    }

    public boolean isOn(String name) {
        return (Boolean) value(table.get(name));
    }

    @SuppressWarnings("unchecked") // The kinds that yield lists yield lists of strings.
    public List<String> list(String name) {
        return (List<String>) value(table.get(name));
    }

    /** Returns whether {@code --members} has a value. */
    public boolean listsMembers() {
        return !String.join(",", list("members")).isBlank();
    }

    /** Returns whether {@code --peer-ca-key-file} has a value. */
    public boolean hasPeerCa() {
        return !text("peer-ca-key-file").isEmpty();
    }

    /** Returns whether {@code --join} has a value. */
    public boolean joins() {
        return !String.join(",", list("join")).isEmpty();
    }
}
