package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.validation.Constraint;
import jakarta.validation.Valid;
import jakarta.validation.constraints.AssertTrue;
import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.Digits;
import jakarta.validation.constraints.Future;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Negative;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.PositiveOrZero;
import jakarta.validation.constraints.Size;
import java.io.IOException;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.schema.Renamed;
import org.kingcobra.bft.schema.Since;
import org.kingcobra.bft.testing.ServiceHarness;

/** Replicas enforce each annotation of Bean Validation on a request, or reject it when the service is mounted. */
class BeanValidationTest {
    record Withdraw(@Positive int amount) implements Command<Done> {}

    record Named(
            @NotNull @NotBlank @Size(min = 2) @Size(max = 3) String name) implements Command<Done> {}

    record Priced(
            @DecimalMin(value = "0.5", inclusive = false) @Digits(integer = 2, fraction = 2)
            BigDecimal price) implements Command<Done> {}

    record Weighed(@PositiveOrZero @DecimalMax("0.1") float kilos) implements Command<Done> {}

    record Huge(@Max(Long.MAX_VALUE - 1) long number) implements Command<Done> {}

    sealed interface Line {}

    record Item(@AssertTrue boolean isAgreed) implements Line {}

    record Order(@Valid @NotEmpty List<Line> lines) implements Command<Done> {}

    record Deep(Optional<@NotEmpty List<List<@Negative Long>>> rows) implements Command<Done> {}

    record Explicit(int amount) implements Command<Done> {
        Explicit(@Min(2) int amount) {
            this.amount = amount;
        }
    }

    private static <C extends Command<Done>> Mount mount(Class<C> type) {
        return Services.mount("till", service -> {
            service.action(type, (command, call) -> {});
            return "till";
        });
    }

    private static void assertViolates(Client client, Request<?> request, String field, String constraint) {
        Reply reply =
                assertThrows(RefusedException.class, () -> client.call(request)).reply();
        assertTrue(reply.is(CoreStatus.MALFORMED_COMMAND));
        assertEquals(
                request.getClass().getSimpleName() + "." + field + " violates the constraint " + constraint,
                reply.explanation());
    }

    @SuppressWarnings("unchecked") // It is the command's own class.
    private static <C extends Command<Done>> void assertBoundary(C valid, C invalid, String field, String constraint) {
        Client client = ServiceHarness.with(mount((Class<C>) valid.getClass())).client("ada");
        assertEquals(Done.DONE, client.call(valid));
        assertViolates(client, invalid, field, constraint);
    }

    @Test
    void numbersAreComparedExactly() {
        assertBoundary(new Withdraw(1), new Withdraw(0), "amount", "@Positive");
        assertBoundary(new Explicit(2), new Explicit(1), "amount", "@Min(2)");
        assertBoundary(new Huge(Long.MAX_VALUE - 1), new Huge(Long.MAX_VALUE), "number", "@Max(9223372036854775806)");
        assertBoundary(new Weighed(0), new Weighed(-1), "kilos", "@PositiveOrZero");
        assertBoundary(new Weighed(0.1f), new Weighed(Float.NaN), "kilos", "@DecimalMax(0.1)");
        Priced valid = new Priced(new BigDecimal("99.99"));
        assertBoundary(valid, new Priced(new BigDecimal("0.50")), "price", "@DecimalMin(0.5, inclusive=false)");
        assertBoundary(valid, new Priced(new BigDecimal("1E+2")), "price", "@Digits(integer=2, fraction=2)");
        assertBoundary(valid, new Priced(new BigDecimal("1.001")), "price", "@Digits(integer=2, fraction=2)");
    }

    @Test
    void everyRepeatedAnnotationCounts() {
        assertBoundary(new Named("ab"), new Named("a"), "name", "@Size(min=2)");
        assertBoundary(new Named("abc"), new Named("abcd"), "name", "@Size(min=0, max=3)");
        assertBoundary(new Named(" a"), new Named(" \t"), "name", "@NotBlank");
    }

    @Test
    void nestedRecordsAndElementsAreChecked() {
        Order order = new Order(List.of(new Item(true)));
        assertBoundary(order, new Order(List.of()), "lines", "@NotEmpty");
        assertBoundary(order, new Order(List.of(new Item(true), new Item(false))), "lines[1].isAgreed", "@AssertTrue");
        Deep deep = new Deep(Optional.of(List.of(List.of(-1L))));
        assertBoundary(deep, new Deep(Optional.of(List.of(List.of(-1L, 0L)))), "rows[0][1]", "@Negative");
        assertBoundary(deep, new Deep(Optional.empty()), "rows", "@NotEmpty");
    }

    record Basket(
            Map<@NotBlank String, @Positive Integer> counts,
            @Size(max = 2) Set<Item> items) implements Command<Done> {}

    @Test
    void setsAndMapsAreChecked() {
        Basket valid = new Basket(Map.of("tea", 1), Set.of(new Item(true)));
        assertBoundary(valid, new Basket(Map.of("", 1), Set.of()), "counts[key]", "@NotBlank");
        assertBoundary(valid, new Basket(Map.of("tea", 0), Set.of()), "counts[value]", "@Positive");
        assertBoundary(valid, new Basket(Map.of(), Set.of(new Item(false))), "items[].isAgreed", "@AssertTrue");
    }

    record Tip(
            @Renamed(from = "amount", since = 2) @Positive int cents) implements Command<Done> {}

    @Test
    void aRefusalNamesAFieldAsTheActiveVersionDoes() {
        assertViolates(inVersionOne(mount(Tip.class)).client("ada"), new Tip(0), "amount", "@Positive");
    }

    record Browse(@Max(10) int limit) implements Query<Integer> {}

    @Test
    void aQueryAndAProposalAreChecked() {
        Client client = ServiceHarness.ofParties(List.of("a", "b"), 2, Services.mount("till", service -> {
                    service.query(Browse.class, Browse::limit);
                    service.governed().action(Withdraw.class, (command, call) -> {});
                    return "till";
                }))
                .client("a");

        assertViolates(client, new Browse(11), "limit", "@Max(10)");
        assertViolates(client, new Withdraw(-500), "amount", "@Positive");
    }

    @Test
    void theSignedRefusalHoldsNoSentence() {
        assertEquals(
                "kingcobra.CONSTRAINT_VIOLATED(\"Withdraw.amount\", \"@Positive\")",
                ServiceHarness.with(mount(Withdraw.class))
                        .execute(ServiceHarness.identity("ada"), new Withdraw(-500))
                        .text());
    }

    @Since(2)
    interface Version2 {}

    record Raised(
            @Max(10) @Max(value = 20, groups = Version2.class) @Positive(groups = Version2.class)
            int amount) implements Command<Done> {}

    record Grown(@Since(2) @Positive int amount) implements Command<Done> {}

    private static ServiceHarness inVersionOne(Mount release) {
        ServiceHarness group = ServiceHarness.with(release);
        group.switchTo(release.tag(), 1);
        return group;
    }

    @Test
    void aLaterVersionAddsAndReplacesConstraints() {
        ServiceHarness group = inVersionOne(mount(Raised.class));
        Client client = group.client("ada");
        assertEquals(Done.DONE, client.call(new Raised(0)));
        assertViolates(client, new Raised(11), "amount", "@Max(10)");

        group.upgrade();
        assertEquals(Done.DONE, client.call(new Raised(11)));
        assertViolates(client, new Raised(21), "amount", "@Max(20)");
        assertViolates(client, new Raised(0), "amount", "@Positive");
    }

    @Test
    void aFieldHasNoConstraintsBeforeItsVersion() {
        ServiceHarness group = inVersionOne(mount(Grown.class));
        assertEquals(Done.DONE, group.client("ada").call(new Grown(0)));

        group.upgrade();
        assertViolates(group.client("ada"), new Grown(0), "amount", "@Positive");
    }

    @Retention(RetentionPolicy.RUNTIME)
    @Repeatable(Ibans.class)
    @Constraint(validatedBy = {})
    @interface Iban {}

    @Retention(RetentionPolicy.RUNTIME)
    @interface Ibans {
        Iban[] value();
    }

    record Due(@Future Instant time) implements Command<Done> {}

    record Coded(List<@Pattern(regexp = "(a+)+") String> codes) implements Command<Done> {}

    record Custom(@Iban String account) implements Command<Done> {}

    record Twice(@Iban @Iban String account) implements Command<Done> {}

    @Iban
    record Whole() implements Command<Done> {}

    record Grouped(@Positive(groups = Line.class) int amount) implements Command<Done> {}

    record Misplaced(@Positive Optional<Integer> amount) implements Command<Done> {}

    record Box<T>(T content) {}

    record Boxed(Box<@Positive Integer> box) implements Command<Done> {}

    interface HasAmount {
        @Positive
        int amount();
    }

    record Inherited(int amount) implements Command<Done>, HasAmount {}

    record Span(int from, int to) implements Command<Done> {
        @AssertTrue
        boolean isOrdered() {
            return from <= to;
        }
    }

    private static void assertRejected(Class<? extends Command<Done>> type, String expected) {
        String message = String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> mount(type)).getMessage());
        assertTrue(message.contains(expected), message);
    }

    @Test
    void allOtherConstraintsAreRejectedByName() {
        assertRejected(Due.class, "@Future on Due.time");
        assertRejected(Coded.class, "@Pattern on Coded.codes");
        assertRejected(Custom.class, "@Iban on Custom.account");
        assertRejected(Twice.class, "@Ibans on Twice.account");
        assertRejected(Whole.class, "@Iban on Whole");
        assertRejected(Grouped.class, "the group Line");
        assertRejected(Misplaced.class, "annotate the type argument");
        assertRejected(Boxed.class, "@Positive on a type argument of Boxed.box");
        assertRejected(Inherited.class, "@Positive on HasAmount.amount()");
        assertRejected(Span.class, "@AssertTrue on Span.isOrdered()");
    }

    @Test
    @SuppressWarnings("unchecked") // They are copies of commands.
    void aReplicaWithoutTheAnnotationsClassesDoesNotStart() throws IOException, ClassNotFoundException {
        ClassLoader withoutValidation = new ClassLoader(BeanValidationTest.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("jakarta.") || name.startsWith(BeanValidationTest.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        URL[] tests = {
            BeanValidationTest.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (URLClassLoader replica = new URLClassLoader(tests, withoutValidation)) {
            assertRejected(
                    (Class<Command<Done>>) replica.loadClass(Withdraw.class.getName()),
                    "Positive, which is not on the class path");
            assertRejected(
                    (Class<Command<Done>>) replica.loadClass(Custom.class.getName()),
                    "Constraint, which is not on the class path");
        }
    }
}
