package dev.quoin.settings.flags;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the flag that a misspelt or misplaced key stands for. */
public final class KeyNames {
    public static final int TYPOS_MAX = 2;
    private static final int LETTERS_PER_TYPO = 6;

    private KeyNames() {}

    /** Compares the key with each flag's name and key, without regard to letter case and separators. */
    public static Optional<Flag> resembled(FlagTable table, String key) {
        String letters = letters(key).replaceFirst("^etcd", "");
        return table.all().stream()
                .min(Comparator.comparingInt(flag -> typos(flag, letters)))
                .filter(flag -> typos(flag, letters) <= Math.min(TYPOS_MAX, letters.length() / LETTERS_PER_TYPO));
    }

    private static int typos(Flag flag, String letters) {
        return Stream.of(flag.name(), flag.key(), flag.key().replaceFirst(".*\\.", ""))
                .map(KeyNames::letters)
                .filter(name -> !name.isEmpty() && Math.abs(name.length() - letters.length()) <= TYPOS_MAX)
                .mapToInt(name -> distance(name, letters))
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    private static String letters(String key) {
        return key.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    /** Levenshtein's distance. */
    public static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j < row.length; j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0]++;
            for (int j = 1; j < row.length; j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
