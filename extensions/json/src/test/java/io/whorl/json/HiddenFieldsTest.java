package io.whorl.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.whorl.api.Codec;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class HiddenFieldsTest {
    static class Secured {
        String password;
    }

    static final class Address {
        String city = "Oslo";
    }

    static final class Account extends Secured {
        public String owner = "alice";
        private long cents;
        private boolean active = true;
        private final List<String> history = new ArrayList<>();
        private Map<String, Integer> limits;
        private Address address;
    }

    record Bank(List<Account> accounts) {}

    static final class Branch {
        @JsonUnwrapped(prefix = "main_")
        public Account account = new Account();
    }

    @JsonIgnoreProperties("listed")
    static final class Person {
        private static int instances;

        private final Object monitor = new Object();
        private final ReentrantLock lock = new ReentrantLock();
        private final List<Runnable> listeners = new ArrayList<>();
        private transient String session;
        private String listed;
        private String draft;
        private String storedName;
        private int length;
        private boolean hasUpperCase;
        private String upperCase;
        private int vowels = -1;
        private String text;
        private String cachedInitial;

        @JsonIgnore
        private String scratch;

        public String getName() {
            return storedName;
        }

        public void setName(String name) {
            storedName = name;
            length = name.length();
            instances++;
        }

        @JsonIgnore
        public String getDraft() {
            return draft;
        }

        String upperCase() {
            if (!hasUpperCase) {
                upperCase = storedName.toUpperCase(Locale.ROOT);
                hasUpperCase = true;
            }
            return upperCase;
        }

        int vowels() {
            if (vowels < 0) {
                vowels = storedName.replaceAll("[^aeiou]", "").length();
            }
            return vowels;
        }

        @Override
        public String toString() {
            if (text == null) {
                text = "Person " + storedName;
            }
            return text;
        }
    }

    static final class Document {
        private final Map<String, Object> extra = new HashMap<>();

        @JsonAnySetter
        void add(String name, Object value) {
            extra.put(name, value);
        }

        @JsonAnyGetter
        Map<String, Object> all() {
            return extra;
        }
    }

    static final class Folder {
        public String name = "root";
        public List<Folder> children = new ArrayList<>();
        private Folder parent;
    }

    @Test
    void rejects_a_field_without_a_getter_that_has_content() {
        Map<String, Consumer<Account>> changes = Map.of(
                "cents", account -> account.cents = 5,
                "active", account -> account.active = false,
                "password", account -> account.password = "hunter2",
                "history", account -> account.history.add("opened"),
                "limits", account -> account.limits = Map.of("daily", 1),
                "address", account -> account.address = new Address());
        changes.forEach((field, change) -> {
            Account account = new Account();
            change.accept(account);

            assertThatThrownBy(() -> JsonCodec.of(Account.class).encode(account), field)
                    .hasMessageContainingAll(" at /" + field, "add a getter", "transient")
                    .hasMessageNotContaining("hunter2");
            assertThatThrownBy(() -> JsonCodec.of(Bank.class).encode(new Bank(List.of(account))), field)
                    .hasMessageContaining(" at /accounts/0/" + field);
        });
    }

    @Test
    void checks_an_unwrapped_bean() {
        Branch branch = new Branch();
        assertThat(JsonCodec.of(Branch.class).encode(branch)).asString(UTF_8).isEqualTo("{\"main_owner\":\"alice\"}");

        branch.account.cents = 5;
        assertThatThrownBy(() -> JsonCodec.of(Branch.class).encode(branch)).hasMessageContaining(" at /main_cents");
    }

    @Test
    void a_key_with_such_a_field_keeps_its_bytes() {
        Account account = new Account();
        account.cents = 5;

        assertThat(JsonCodec.of(Account.class).forKeys().encode(account))
                .asString(UTF_8)
                .isEqualTo("{\"owner\":\"alice\"}");
    }

    @Test
    void accepts_ignored_and_derived_fields_caches_and_machinery() {
        Codec<Person> codec = JsonCodec.of(Person.class);
        List<Consumer<Person>> uses = List.of(
                person -> person.session = "1",
                person -> person.listed = "2",
                person -> person.draft = "3",
                person -> person.scratch = "4",
                person -> person.cachedInitial = "a",
                person -> person.listeners.add(person::vowels),
                person -> person.lock.lock(),
                Person::upperCase,
                Person::vowels,
                Person::toString);
        for (Consumer<Person> use : uses) {
            Person person = new Person();
            person.setName("alice");
            use.accept(person);

            assertThat(codec.encode(person)).asString(UTF_8).isEqualTo("{\"name\":\"alice\"}");
        }
    }

    @Test
    void accepts_untyped_content_behind_a_getter_of_another_name() {
        Document document = new Document();
        document.add("due", new Date(0));

        assertThat(MapperKind.DEFAULT.roundTrip(Document.class, document).all()).containsOnlyKeys("due");
    }

    @Test
    void accepts_a_reference_to_an_enclosing_object() {
        Folder root = new Folder();
        root.children.add(new Folder());
        root.children.get(0).parent = root;

        assertThat(MapperKind.DEFAULT.roundTrip(Folder.class, root).children).hasSize(1);
    }
}
