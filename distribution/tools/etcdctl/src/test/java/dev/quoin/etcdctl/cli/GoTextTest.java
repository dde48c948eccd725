package dev.quoin.etcdctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class GoTextTest {
    @Property(tries = 300)
    void anyBytesSurviveTextAndQuoting(@ForAll byte[] bytes) {
        String text = Utf8.text(ByteString.copyFrom(bytes));
        assertThat(Utf8.bytes(text).toByteArray()).isEqualTo(bytes);
        assertThat(Utf8.bytes(GoText.unquote(GoText.quote(text))).toByteArray()).isEqualTo(bytes);
    }
}
