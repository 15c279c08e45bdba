package org.kingcobra.spring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.kingcobra.spring.KingCobraProperties.Mode;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if {@code kingcobra.mode} is one of these. A mistaken mode ends the start, before any bean is missed. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Conditional(ConditionalOnMode.ModeCondition.class)
@interface ConditionalOnMode {
    Mode[] value();

    final class ModeCondition implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Mode[] wanted =
                    metadata.getAnnotations().get(ConditionalOnMode.class).getEnumArray("value", Mode.class);
            return List.of(wanted).contains(mode(Binder.get(context.getEnvironment())));
        }

        /** An application that names a group must not run one of its own by default. */
        private static Mode mode(Binder properties) {
            return properties.bind("kingcobra.mode", Mode.class).orElseGet(() -> {
                for (String name : List.of("kingcobra.config", "kingcobra.replica.id", "kingcobra.client.key")) {
                    if (properties.bind(name, String.class).isBound()) {
                        throw new SetupException(
                                "The property " + name + " is set, but kingcobra.mode is missing.",
                                "Set kingcobra.mode to client or replica, or to embedded for a group of the application's own.");
                    }
                }
                return Mode.EMBEDDED;
            });
        }
    }
}
