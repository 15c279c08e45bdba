package org.kingcobra.spring;

import com.google.common.base.Throwables;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.service.Definition;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Explains a failed start. It comes before Spring's analyzers, which would advise a bean of the type {@link Definition}. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class SetupFailureAnalyzer implements FailureAnalyzer {
    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof SetupException setup) {
                return setup.analysis();
            } else if (cause instanceof NoSuchBeanDefinitionException missing
                    && missing.getBeanType() == Definition.class) {
                return new FailureAnalysis(
                        "A replicated service is declared as a Spring bean, but each replica needs an instance of its own.",
                        "Remove @Component or @Service from its class. " + ReplicaSettings.DECLARE_A_SERVICE,
                        cause);
            }
        }
        return null;
    }
}
