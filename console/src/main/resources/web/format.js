// Formats values in the same units as the shell. Null and undefined mean "unknown".

export const UNKNOWN = '–';

const integers = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const threeDigits = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });
const orUnknown = (format) => (value) => (value == null ? UNKNOWN : format(value));

export const count = orUnknown(integers.format);
export const rate = orUnknown((value) => (value < 100 ? String(Number(value.toFixed(1))) : count(value)));
export const plural = (number, noun) => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;
export const time = orUnknown((instant) => `${new Date(instant).toISOString().slice(0, 19)}Z`);

const relativeTimes = new Intl.RelativeTimeFormat('en-US', { style: 'short' });

/** @type {[Intl.RelativeTimeFormatUnit, number][]} */
const UNIT_SECONDS = [['day', 86_400], ['hour', 3600], ['minute', 60], ['second', 1]];

/** Formats a time by its distance in seconds, which is negative for the past. */
export function relative(seconds) {
  const [unit, size] = UNIT_SECONDS.find(([, length]) => Math.abs(seconds) >= 2 * length) ?? [];
  return unit && size ? relativeTimes.format(Math.trunc(seconds / size), unit) : 'just now';
}

/** Turns a constant such as CATCHING_UP into "Catching up". */
export const words = (name) => name.charAt(0).toUpperCase() + name.slice(1).toLowerCase().replaceAll('_', ' ');

export const bytes = orUnknown((size) => {
  const exponent = Math.floor(Math.log2(Math.max(1, size)) / 10);
  return exponent === 0 ? `${size} B` : `${(size / 1024 ** exponent).toFixed(1)} ${'KMGTPE'[exponent - 1]}iB`;
});

export const duration = orUnknown((seconds) => {
  const minutes = Math.floor(seconds / 60);
  if (minutes >= 2880) return `${Math.floor(minutes / 1440)} days`;
  if (minutes >= 60) return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  if (minutes >= 1) return `${minutes} min ${Math.floor(seconds % 60)} s`;
  return seconds >= 1 ? `${rate(seconds)} s` : `${threeDigits.format(seconds * 1000)} ms`;
});

/** Formats a gauge or metric in the unit that ends its name. */
export function measurement({ name, value }) {
  if (name.endsWith('_bytes')) return bytes(value);
  if (name.endsWith('_ms')) return duration(value / 1000);
  return name.endsWith('_seconds') ? duration(value) : count(value);
}

/** Control characters, spaces without width, and characters that change the direction of the text around them. */
const INVISIBLE = /[\0-\x1f\x7f-\x9f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060\u2066-\u2069\ufeff]/g;

export const visible = (text) =>
  text.replace(INVISIBLE, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Names a table, with its account unless that is the default account. */
export const tableName = (account, table) => (/^0*$/.test(account) ? table : `${account}/${table}`);
