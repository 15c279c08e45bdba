package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerStatus;

/** Remembers each answer about a past time, and asks again. This check does not depend on the model's books. */
final class ClosedPeriods {
    private record Question(ClientId reader, Query<?> query) {}

    private final Map<Question, Object> answers = new LinkedHashMap<>();

    /** A service sees what the authority sees. An issuer may be replaced, so only its own account counts. */
    void remember(ModelReader reader, Query<?> query, Object answer) {
        if ((query instanceof BalanceAt past && reader.seesInFull(past.account()))
                || (query instanceof StatementOf period
                        && period.until().isPresent()
                        && reader.seesInFull(period.account()))) {
            compare(new Question(reader.isService() ? ClientId.AUTHORITY : reader.client(), query), answer);
        }
    }

    /** An answer may have left the state meanwhile. The rule of its query checks that this happens only after the retention. */
    void askAgain(LedgerView ledger) {
        for (Question question : List.copyOf(answers.keySet())) {
            Reply reply = ledger.reply(question.reader, question.query);
            if (reply.is(LedgerStatus.BEYOND_RETENTION) || ledger.isRevoked(question.reader)) {
                answers.remove(question);
            } else {
                Answer<?> answer = NamedRequest.answer(question.query, reply);
                check(answer.isDone(), "%s was answered, and now gets %s", question, reply);
                compare(question, answer.orThrow());
            }
        }
    }

    private void compare(Question question, Object now) {
        Object earlier = answers.put(question, now);
        check(
                earlier == null
                        || earlier.equals(now)
                        || (earlier instanceof Statement old && now instanceof Statement rest && isRestOf(old, rest)),
                "the answer to %s has changed from %s to %s",
                question,
                earlier,
                now);
    }

    /** Expired lines leave from the start of a page, so a full page may gain later ones. */
    private static boolean isRestOf(Statement old, Statement rest) {
        long lastLine =
                old.lines().stream().mapToLong(StatementLine::line).max().orElse(Long.MAX_VALUE);
        return rest.hasGap()
                && rest.balance() == old.balance()
                && rest.lineCount() == old.lineCount()
                && rest.lines().stream().filter(line -> line.line() <= lastLine).allMatch(old.lines()::contains);
    }
}
