package io.whorl.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whorl.Whorl;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;

class StarterSwitchTest {

    @Test
    void names_the_module_that_a_modular_application_has_not_required() throws IOException {
        try (FilteredClassLoader withoutWhorl = new FilteredClassLoader(Whorl.class)) {
            assertThatThrownBy(() -> StarterSwitch.requireWhorl(withoutWhorl))
                    .hasMessageContaining("requires io.whorl;");
        }
    }
}
