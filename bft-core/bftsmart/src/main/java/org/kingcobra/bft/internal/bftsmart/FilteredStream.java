package org.kingcobra.bft.internal.bftsmart;

import java.io.PrintStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.bftsmart.QuietOutput.QuietThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes all output on to the underlying stream, except the output of the artifact's own code.
 *
 * <p>Text is passed on as text, so that a line of the artifact becomes one log record. The inherited methods all end in the ones here,
 * and encode only numbers, truth values and line separators themselves.
 */
final class FilteredStream extends PrintStream {
    private static final Logger LOG = LoggerFactory.getLogger("org.kingcobra.bft.bftsmart.artifact");
    private static final String ARTIFACT = "bftsmart.";
    private static final StackWalker STACK = StackWalker.getInstance();

    private final PrintStream delegate;

    FilteredStream(PrintStream delegate) {
        super(delegate, false);
        this.delegate = delegate;
    }

    /**
     * Only the threads of a group have their stack inspected. Other threads pay for one comparison of thread groups.
     */
    private static boolean fromArtifact() {
        return QuietThreads.isCurrent()
                && STACK.walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(FilteredStream::isPrinter)
                        .findFirst()
                        .map(name -> name.startsWith(ARTIFACT))
                        .orElse(false));
    }

    /** The first frame that is neither this stream nor the Java library. */
    private static boolean isPrinter(String className) {
        return !className.startsWith("java.")
                && !className.startsWith("sun.")
                && !className.startsWith("jdk.")
                && !className.equals(FilteredStream.class.getName());
    }

    private static boolean isDiverted(@Nullable Object text) {
        boolean isDiverted = fromArtifact();
        if (isDiverted) {
            LOG.debug("{}", text);
        }
        return isDiverted;
    }

    @Override
    public void flush() {
        delegate.flush();
    }

    @Override
    public void close() {
        if (!fromArtifact()) {
            delegate.close();
        }
    }

    @Override
    public boolean checkError() {
        return delegate.checkError();
    }

    @Override
    public void write(int octet) {
        if (!fromArtifact()) {
            delegate.write(octet);
        }
    }

    @Override
    public void write(byte[] octets, int offset, int length) {
        if (!fromArtifact()) {
            delegate.write(octets, offset, length);
        }
    }

    @Override
    public void print(char value) {
        if (!isDiverted(value)) {
            delegate.print(value);
        }
    }

    @Override
    public void print(char[] value) {
        if (!isDiverted(value)) {
            delegate.print(value);
        }
    }

    @Override
    public void print(@Nullable String value) {
        if (!isDiverted(value)) {
            delegate.print(value);
        }
    }

    @Override
    public void print(@Nullable Object value) {
        if (!isDiverted(value)) {
            delegate.print(value);
        }
    }

    @Override
    public void println(@Nullable String value) {
        if (!isDiverted(value)) {
            delegate.println(value);
        }
    }

    @Override
    public void println(@Nullable Object value) {
        if (!isDiverted(value)) {
            delegate.println(value);
        }
    }
}
