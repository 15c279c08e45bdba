#!/usr/bin/env bash
# stringMatching of fast-check 4.11.1 should generate strings that match a regular expression.
# For the control escape \cJ, a line feed, it generates the letters "cJ" without an error.
# For [\w-.], where JavaScript reads a literal hyphen, it fails with a message about integers. The equal class [\w.-] works.
# Why it matters: a property that draws valid input from a pattern should also check that input against the pattern.
source "$(dirname "$0")/common.bash"
packages fast-check@4.11.1
cat >"$folder/patterns.mjs" <<'JS'
import fc from 'fast-check'

for (const [pattern, example] of [[/^\n$/, '\n'], [/^\cJ$/, '\n'], [/^[\w.-]+$/, 'a-.'], [/^[\w-.]+$/, 'a-.']]) {
  let outcome
  try {
    const samples = fc.sample(fc.stringMatching(pattern), { numRuns: 100, seed: 1 })
    outcome = `${samples.filter(text => pattern.test(text)).length} of 100 match`
  } catch (error) {
    outcome = error.message
  }
  console.log(`${pattern}: example ${pattern.test(example)}, ${outcome}`)
}
JS
expect '/^\n$/: example true, 100 of 100 match
/^\cJ$/: example true, 0 of 100 match
/^[\w.-]+$/: example true, 100 of 100 match
/^[\w-.]+$/: example true, fc.integer minimum value should be an integer' "$(node "$folder/patterns.mjs")"
