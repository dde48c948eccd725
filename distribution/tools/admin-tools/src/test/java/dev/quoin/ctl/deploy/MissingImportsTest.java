package dev.quoin.ctl.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MissingImportsTest {
    @TempDir
    Path directory;

    /** Uses one package only in an annotation, and one only in its code. */
    static final class Plugin {
        @TempDir
        Path annotated;

        Object key() {
            return ByteString.copyFromUtf8("a");
        }
    }

    private List<String> warnings(String header, String value) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue(header, value);
        Path jar = directory.resolve("a.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            add(Plugin.class, out);
            out.putNextEntry(new JarEntry("lib/b.jar"));
            JarOutputStream nested = new JarOutputStream(out);
            add(ByteString.class, nested);
            nested.finish();
        }
        return MissingImports.of(jar);
    }

    private static void add(Class<?> type, JarOutputStream out) throws IOException {
        String name = type.getName().replace('.', '/') + ".class";
        out.putNextEntry(new JarEntry(name));
        try (InputStream in = type.getResourceAsStream("/" + name)) {
            in.transferTo(out);
        }
    }

    @Test
    void namesOnlyWhatTheBundleCannotLoad() throws IOException {
        assertThat(warnings("Import-Package", "com.google;uses:=\"a,com.google.protobuf,b\""))
                .singleElement()
                .asString()
                .contains("the package com.google.protobuf", "$Plugin uses");
        assertThat(warnings("Import-Package", "a;version=\"[1,2)\", b;com.google.protobuf;version=4"))
                .isEmpty();
        assertThat(warnings("DynamicImport-Package", "com.google.*")).isEmpty();
        assertThat(warnings("Bundle-ClassPath", ".,lib/b.jar")).isEmpty();
    }
}
