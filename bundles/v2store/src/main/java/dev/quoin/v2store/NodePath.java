package dev.quoin.v2store;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** Slash-separated paths of nodes. */
final class NodePath {

    static final String ROOT = "/";

    private static final int SURROGATES = Character.MAX_SURROGATE - Character.MIN_SURROGATE + 1;
    private static final int ABOVE_SURROGATES = Character.MAX_VALUE - Character.MAX_SURROGATE;
    private static final int IN_ORDER_DIGITS = 20;

    private NodePath() {}

    /**
     * A string whose natural order is etcd's order of names: that of their UTF-8 bytes, which is that of their code points.
     * It is the name itself, except that surrogates change places with the characters above them.
     */
    static String sortKey(String name) {
        char[] chars = name.toCharArray();
        boolean moved = false;
        for (int i = 0; i < chars.length; i++) {
            char c = chars[i];
            if (c >= Character.MIN_SURROGATE) {
                chars[i] = (char) (c <= Character.MAX_SURROGATE ? c + ABOVE_SURROGATES : c - SURROGATES);
                moved = true;
            }
        }
        return moved ? new String(chars) : name;
    }

    /** The shortest absolute path that means the same: no empty names, no dots. */
    static String clean(String path) {
        if (path.startsWith(ROOT) && !path.endsWith("/") && !path.contains("//") && !path.contains("/.")) {
            return path;
        }
        Deque<String> names = new ArrayDeque<>();
        for (String name : path.split("/", -1)) {
            switch (name) {
                case "", "." -> {}
                case ".." -> names.pollLast();
                default -> names.addLast(name);
            }
        }
        return ROOT + String.join("/", names);
    }

    /** The names from the root down; of a clean path. */
    static List<String> names(String clean) {
        return clean.equals(ROOT) ? List.of() : Arrays.asList(clean.substring(1).split("/", -1));
    }

    static String child(String parent, String name) {
        return parent.equals(ROOT) ? ROOT + name : parent + "/" + name;
    }

    /** The in-order key that is made at an index. */
    static String inOrder(String directory, long index) {
        String digits = Long.toUnsignedString(index);
        return directory + "/" + "0".repeat(IN_ORDER_DIGITS - digits.length()) + digits;
    }

    /** The last name; of a clean path. */
    static String name(String clean) {
        return clean.substring(clean.lastIndexOf('/') + 1);
    }

    /** Whether listings leave the node out. */
    static boolean hidden(String clean) {
        return name(clean).startsWith("_");
    }
}
