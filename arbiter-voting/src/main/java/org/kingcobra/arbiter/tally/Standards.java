package org.kingcobra.arbiter.tally;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.Rational;

/**
 * What is demanded before anybody is convicted on the word of a panel.
 *
 * @param competence how often one arbiter is taken to be right
 * @param conviction the least probability of guilt on which testimony convicts
 */
public record Standards(PanelSize panel, Rational competence, Rational conviction) {
    public Standards {
        checkArgument(competence.isProbability(), "expected a competence from 0 to 1, got %s", competence);
        checkArgument(conviction.isProbability(), "expected a standard from 0 to 1, got %s", conviction);
    }

    /** Nine of ten right, and one wrongful conviction in a hundred at most. */
    public static Standards usual(PanelSize panel) {
        return new Standards(panel, Rational.perMille(900), Rational.perMille(990));
    }

    /** How likely guilt is once the panel said so. */
    public Rational posterior(Rational prior) {
        return Bayes.posterior(prior, Jury.sensitivity(panel, competence), Jury.specificity(panel, competence));
    }

    /** What a finding of guilt is worth, given how likely guilt was before and how well the test tells. */
    public static final class Bayes {
        private Bayes() {}

        /**
         * The probability of guilt after a test said so.
         *
         * @param prior the probability of guilt before
         * @param sensitivity how often the test finds the guilty
         * @param specificity how often it spares the innocent
         * @return 0 where the test never says guilty
         */
        public static Rational posterior(Rational prior, Rational sensitivity, Rational specificity) {
            checkArgument(
                    prior.isProbability() && sensitivity.isProbability() && specificity.isProbability(),
                    "expected probabilities from 0 to 1, got %s, %s, %s",
                    prior,
                    sensitivity,
                    specificity);
            Rational rightly = prior.times(sensitivity);
            Rational wrongly = prior.complement().times(specificity.complement());
            Rational either = rightly.plus(wrongly);
            return either.equals(Rational.ZERO) ? Rational.ZERO : rightly.dividedBy(either);
        }
    }
}
