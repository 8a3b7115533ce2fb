package io.whorl.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TerminalTest {
    private static final String TEXT = "Gr\u00fc\u00dfe \u8336 \ud83c\udf75?";

    private static byte[] written(Charset locale) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintWriter writer = Terminal.writerTo(new PrintStream(bytes, true, StandardCharsets.UTF_8), locale);
        writer.print(TEXT);
        writer.flush();
        return bytes.toByteArray();
    }

    @Test
    void a_terminal_without_a_locale_gets_utf_8() {
        assertThat(written(StandardCharsets.US_ASCII))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(TEXT);
    }

    @Test
    void a_terminal_with_a_small_charset_gets_escapes_for_what_it_lacks() {
        assertThat(written(StandardCharsets.ISO_8859_1))
                .asString(StandardCharsets.ISO_8859_1)
                .isEqualTo("Gr\u00fc\u00dfe \\u8336 \\ud83c\\udf75?");
    }
}
