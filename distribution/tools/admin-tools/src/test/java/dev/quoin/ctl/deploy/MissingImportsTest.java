package dev.quoin.ctl.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
        Path jar = TestJar.plain()
                .header(header, value)
                .classes(Plugin.class)
                .file("lib/b.jar", TestJar.plain().classes(ByteString.class).bytes())
                .write(directory.resolve("a.jar"));
        return MissingImports.of(jar);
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
