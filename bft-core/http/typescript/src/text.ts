// Times and exact numbers as Java spells them. Date and Temporal have other ranges, and other spellings.

export const SECOND = 1_000_000_000n;
const [MINUTE, HOUR, DAY] = [60n * SECOND, 3_600n * SECOND, 86_400n * SECOND];
const UNITS: Record<string, bigint> = { ms: SECOND / 1_000n, s: SECOND, m: MINUTE, h: HOUR, d: DAY, W: 7n * DAY };

/** The calendar repeats after 400 years, so Date can serve for any year. */
const CYCLE = 146_097n * DAY;

function refuse(expected: string): never {
  throw new TypeError(`expected ${expected}`);
}

export const floorMod = (value: bigint, divisor: bigint) => ((value % divisor) + divisor) % divisor;
const nineDigits = (nanos: bigint) => `${nanos}`.padStart(9, "0");

/** The nanoseconds of so many units. */
function times(unit: bigint, decimal = "0"): bigint {
  const [whole, fraction = ""] = decimal.split(".");
  const [scaled, scale] = [BigInt(whole + fraction) * unit, 10n ** BigInt(fraction.length)];
  return scaled % scale === 0n ? scaled / scale : refuse("whole nanoseconds");
}

export function parseDuration(text: string): bigint {
  const short = /^(-?)(\d+(?:\.\d{1,9})?)(ms|s|m|h|d)$/.exec(text) ?? /^(-?)P(\d+)(W)$/.exec(text);
  if (short) {
    return times(UNITS[short[3]], short[1] + short[2]);
  }
  const [, sign, days, hours, minutes, seconds] =
    /^(-?)P(?=.)(?:(-?\d+)D)?(?:T(?=.)(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?\d+(?:\.\d{1,9})?)S)?)?$/i.exec(text) ??
    refuse('a duration such as "90s" or "PT1M30S"');
  return (sign ? -1n : 1n) * (times(DAY, days) + times(HOUR, hours) + times(MINUTE, minutes) + times(SECOND, seconds));
}

export function formatDuration(nanos: bigint): string {
  const [sign, size] = nanos < 0n ? ["-", -nanos] : ["", nanos];
  const seconds = `${(size % MINUTE) / SECOND}.${nineDigits(size % SECOND)}`.replace(/\.?0+$/, "");
  const parts = [`${size / HOUR}H`, `${(size % HOUR) / MINUTE}M`, `${seconds}S`];
  return `PT${parts.map(part => (/^0.$/.test(part) ? "" : sign + part)).join("") || "0S"}`;
}

/** The nanoseconds since 1970. A leap second counts as the second before it. */
export function parseInstant(text: string): bigint {
  const expected = 'a time such as "2030-12-31T12:00:00Z"';
  const [, year, rest, fraction = "", zone] =
    /^(\d{4}|[-+]\d{4,10})(-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d{1,9})?(Z|[-+]\d\d:\d\d)$/.exec(
      text.toUpperCase().replace("T23:59:60", "T23:59:59"),
    ) ?? refuse(expected);
  const near = 2000n + (BigInt(year) % 400n);
  const millis = Date.parse(near + rest + zone);
  if (Number.isNaN(millis) || !new Date(`${near}${rest}Z`).toISOString().startsWith(near + rest)) {
    refuse(expected); // Date would move the 30th of February into March.
  }
  return ((BigInt(year) - near) / 400n) * CYCLE + BigInt(millis) * UNITS.ms + times(SECOND, `0${fraction}`);
}

export function formatInstant(nanos: bigint): string {
  const within = floorMod(nanos, CYCLE);
  const near = new Date(Number(within / UNITS.ms));
  const year = near.getUTCFullYear() + 400 * Number((nanos - within) / CYCLE);
  const sign = year < 0 ? "-" : year > 9999 ? "+" : "";
  const fraction = `.${nineDigits(within % SECOND)}`.replace(/\.?(000)+$/, "");
  return `${sign}${`${Math.abs(year)}`.padStart(4, "0")}${near.toISOString().slice(4, 19)}${fraction}Z`;
}

export const canonicalDate = (text: string): string => formatInstant(parseInstant(`${text}T00:00:00Z`)).split("T")[0];

function canonicalTime(text: string): string {
  const [, minutes, seconds = ":00", fraction = ""] =
    /^((?:[01]\d|2[0-3]):[0-5]\d)(?:(:[0-5]\d)(\.\d{1,9})?)?$/.exec(text) ?? refuse('a time such as "12:30:00"');
  return minutes + seconds + fraction.replace(/\.?0+$/, "");
}

function canonicalOffset(text: string): string {
  if (!/^(Z|[-+]((0\d|1[0-7])(:[0-5]\d){1,2}|18(:00){1,2}))$/.test(text)) {
    refuse('an offset such as "+01:00"');
  }
  return /[1-9]/.test(text) ? text.replace(/^(.{6}):00$/, "$1") : "Z";
}

function canonicalPeriod(text: string): string {
  const [, sign, ...parts] =
    /^([-+]?)P(?=.)(?:([-+]?\d+)Y)?(?:([-+]?\d+)M)?(?:([-+]?\d+)W)?(?:([-+]?\d+)D)?$/i.exec(text) ??
    refuse('a period such as "P1Y6M"');
  const [years, months, weeks, days] = parts.map(part => Number(part ?? 0) * (sign === "-" ? -1 : 1));
  const counts = [years, months, 7 * weeks + days].map(count => ((count | 0) === count ? count : refuse("32 bits")));
  return `P${counts.map((count, index) => (count ? count + "YMD"[index] : "")).join("") || "0D"}`;
}

type Spelling = (text: string) => string;

/** Spells each group of a pattern by itself. */
function joined(pattern: RegExp, ...spellings: Spelling[]): Spelling {
  return text => {
    const groups = pattern.exec(text.toUpperCase()) ?? refuse("a text as in ISO 8601");
    return spellings.map((spelling, index) => spelling(groups[index + 1])).join("");
  };
}

/** The canonical text of each further form of the schema. Only the group knows which currency codes exist. */
export const SPELLINGS: Record<string, Spelling> = {
  LOCAL_TIME: canonicalTime,
  LOCAL_DATE_TIME: joined(/^([^T]+)(T)(.+)$/, canonicalDate, String, canonicalTime),
  OFFSET_TIME: joined(/^([\d:.]+)([-+Z].*)$/, canonicalTime, canonicalOffset),
  OFFSET_DATE_TIME: joined(/^([^T]+)(T)([\d:.]+)([-+Z].*)$/, canonicalDate, String, canonicalTime, canonicalOffset),
  YEAR: text => canonicalDate(`${text}-01-01`).slice(0, -6),
  YEAR_MONTH: text => canonicalDate(`${text}-01`).slice(0, -3),
  MONTH_DAY: joined(/^(--)(.+)$/, String, day => canonicalDate(`2000-${day}`).slice(5)),
  ZONE_OFFSET: canonicalOffset,
  PERIOD: canonicalPeriod,
  CURRENCY: text => (/^[A-Z]{3}$/.test(text) ? text : refuse('a currency such as "CHF"')),
};

/** The text of a BigDecimal, which keeps its trailing zeros. */
export function canonicalDecimal(text: string): string {
  const [, minus, whole, fraction = "", power = "0"] =
    /^(-?)(\d+)(?:\.(\d+))?(?:e([-+]?\d{1,10}))?$/i.exec(text) ?? refuse("a decimal number");
  const digits = `${BigInt(whole + fraction)}`;
  const sign = digits === "0" ? "" : minus;
  const scale = fraction.length - Number(power);
  const exponent = digits.length - 1 - scale;
  const pointed = (all: string, places: number) => (places ? `${all.slice(0, -places)}.${all.slice(-places)}` : all);
  return scale >= 0 && exponent >= -6
    ? sign + pointed(digits.padStart(scale + 1, "0"), scale)
    : `${sign}${pointed(digits, digits.length - 1)}E${exponent < 0 ? "" : "+"}${exponent}`;
}

/** A float of 0.1 would otherwise read 0.10000000149011612. */
export function shortFloat(value: number, digits = 2): number {
  const short = Number(value.toPrecision(digits));
  return !value ? value : Math.fround(short) === value ? short : shortFloat(value, digits + 1);
}
