package carousel.spring;

import carousel.embedded.IncompatibleNettyException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Replaces the stack trace with instructions when Netty is too old, as it is by default in Spring Boot 3. */
final class NettyFailureAnalyzer extends AbstractFailureAnalyzer<IncompatibleNettyException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, IncompatibleNettyException cause) {
        return new FailureAnalysis(cause.problem(), cause.remedy(), cause);
    }
}
