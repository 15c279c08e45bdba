package org.kingcobra.spring;

import org.kingcobra.bft.RefusedException;
import org.kingcobra.http.internal.HttpProblem;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Lets an application's controllers answer with keys, digests, bytes and refusals as the gateway does. */
@Configuration(proxyBeanMethods = false)
final class ControllerConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "com.fasterxml.jackson.databind.ObjectMapper")
    static final class WithJackson2 {
        @Bean
        Jackson2Hex kingcobraJackson2Module() {
            return new Jackson2Hex();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "tools.jackson.databind.ObjectMapper")
    static final class WithJackson3 {
        @Bean
        Jackson3Hex kingcobraJackson3Module() {
            return new Jackson3Hex();
        }
    }

    /** It has the lowest precedence, so a handler of the application comes first. */
    @RestControllerAdvice
    @ConditionalOnClass(name = "org.springframework.web.bind.annotation.RestControllerAdvice")
    static final class RefusalAdvice {
        @ExceptionHandler
        ResponseEntity<byte[]> refused(RefusedException refusal) {
            HttpProblem problem = HttpProblem.of(refusal.reply());
            return ResponseEntity.status(problem.status())
                    .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                    .body(problem.json().toByteArray());
        }
    }
}
