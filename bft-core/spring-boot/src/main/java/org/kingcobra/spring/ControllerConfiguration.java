package org.kingcobra.spring;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.FullHttpResponse;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.http.internal.HttpProblem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ServerWebInputException;

/** Lets an application's controllers use the gateway's JSON and its table of errors. */
@Configuration(proxyBeanMethods = false)
final class ControllerConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "com.fasterxml.jackson.databind.ObjectMapper")
    static final class WithJackson2 {
        @Bean
        Jackson2Module kingcobraJackson2Module(ObjectProvider<Mount> mounts) {
            return new Jackson2Module(new ServiceJson(mounts::orderedStream));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "tools.jackson.databind.ObjectMapper")
    static final class WithJackson3 {
        @Bean
        Jackson3Module kingcobraJackson3Module(ObjectProvider<Mount> mounts) {
            return new Jackson3Module(new ServiceJson(mounts::orderedStream));
        }
    }

    /** It has the lowest precedence, so a handler of the application comes first. */
    @RestControllerAdvice
    @ConditionalOnClass(name = "org.springframework.web.bind.annotation.RestControllerAdvice")
    static final class ProblemAdvice {
        private static final Logger LOG = LoggerFactory.getLogger(ProblemAdvice.class);

        @ExceptionHandler
        ResponseEntity<byte[]> refused(RefusedException refusal) {
            return entity(HttpProblem.of(refusal.reply()).response());
        }

        @ExceptionHandler
        ResponseEntity<byte[]> pending(MoreApprovalsNeededException pending) {
            return entity(HttpProblem.pending(pending).response());
        }

        @ExceptionHandler
        ResponseEntity<byte[]> unanswered(ClientException failure) {
            LOG.warn("A controller's call to the group has failed: {}", failure.toString());
            return entity(HttpProblem.responseTo(failure));
        }

        /** Only the JSON of the request is the caller's fault. Other JSON that a controller reads is left to Spring. */
        @ExceptionHandler(HttpProblem.class)
        ResponseEntity<byte[]> unreadable(Exception thrown, HttpProblem cause) throws Exception {
            if (thrown instanceof HttpMessageNotReadableException || thrown instanceof ServerWebInputException) {
                return entity(cause.response());
            }
            throw thrown;
        }

        private static ResponseEntity<byte[]> entity(FullHttpResponse response) {
            ResponseEntity.BodyBuilder entity =
                    ResponseEntity.status(response.status().code());
            response.headers().forEach(header -> entity.header(header.getKey(), header.getValue()));
            byte[] body = ByteBufUtil.getBytes(response.content());
            response.release();
            return body.length == 0 ? entity.build() : entity.body(body);
        }
    }
}
