// Numbers, times and names as people read them.

const PLAIN = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const ROUNDED = new Intl.NumberFormat('en', {maximumSignificantDigits: 3});
const COMPACT = new Intl.NumberFormat('en', {notation: 'compact', maximumSignificantDigits: 3});
const TIME = new Intl.DateTimeFormat('en-GB', {timeStyle: 'medium'});
const DAY_AND_TIME = new Intl.DateTimeFormat('en-GB', {day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit'});

export const count = value => PLAIN.format(value);
export const rounded = value => Math.abs(value) >= 100 ? count(value) : ROUNDED.format(Math.round(value * 100) / 100 + 0);
export const compact = value => value < 10_000 ? count(value) : COMPACT.format(value);
export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${rounded(value / 1024 ** power)} ${units[power]}`;
}

export function duration(millis) {
  const units = [[86_400_000, 'd'], [3_600_000, 'h'], [60_000, 'min']];
  const [size, unit] = units.find(([size]) => Math.abs(millis) >= 2 * size) ?? (Math.abs(millis) >= 1000 ? [1000, 's'] : [1, 'ms']);
  return `${rounded(Math.round(10 * millis / size) / 10)} ${unit}`;
}

/** In the browser's time zone, with the day unless that is today. */
export function clock(time) {
  const date = new Date(time);
  return (date.toDateString() === new Date().toDateString() ? TIME : DAY_AND_TIME).format(date);
}

export const capitalized = text => text.charAt(0).toUpperCase() + text.slice(1);

/** NOTHING_TO_MOVE becomes "Nothing to move". */
export const words = constant => capitalized(constant.toLowerCase().replaceAll('_', ' '));

/** Shows invisible characters as escapes, so that one id cannot look like another one. */
export const visible = text => text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, unit => `\\u${unit.codePointAt(0).toString(16).padStart(4, '0')}`);

/** Shows a sentence of the API with its times in the browser's time zone, as the tables have them. */
export const prose = text => visible(text).replace(/(?<=\b(?:at|since|until|from|before|after) )\d{4}-\d\d-\d\dT[\d:.]+Z(?=[ ,.;:)]|$)/g,
  time => Number.isNaN(Date.parse(time)) ? time : clock(time));

/** Makes a sentence of a message. Only common words get a capital, because a message may begin with an id or a name. */
export const sentence = text => prose(text).replace(/^(an?|the|this|no|too|migrations?) /, capitalized) + (/[.!?]$/.test(text) ? '' : '.');
