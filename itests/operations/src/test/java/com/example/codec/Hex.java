package com.example.codec;

import java.util.HexFormat;

/** Bytes as text that sorts as they do. */
public final class Hex {
    private Hex() {}

    public static String text(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    public static byte[] bytes(String text) {
        return HexFormat.of().parseHex(text);
    }
}
