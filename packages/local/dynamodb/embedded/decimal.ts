import Big from 'big.js';
import { validationException } from './errors.ts';

/** @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.NamingRulesDataTypes.html */
export const MAX_SIGNIFICANT_DIGITS = 38;
/** Largest power of ten of a number's first digit: 9.99…E+125. Same source. */
const MAX_MAGNITUDE = 125;
/** Smallest power of ten of a number's first digit: 1E-130. Same source. */
const MIN_MAGNITUDE = -130;

/** @throws ValidationException unless the value fits a DynamoDB number. */
export function checkRange(decimal: Big): Big {
  const { e: magnitude, c: digits } = decimal;
  if (magnitude > MAX_MAGNITUDE) {
    throw validationException(
      'Number overflow. Attempting to store a number with magnitude larger than supported range',
    );
  }
  if (magnitude < MIN_MAGNITUDE) {
    throw validationException(
      'Number underflow. Attempting to store a number with magnitude smaller than supported range',
    );
  }
  if (digits.length > MAX_SIGNIFICANT_DIGITS) {
    throw validationException('Attempting to store more than 38 significant digits in a Number');
  }
  return decimal;
}

/**
 * Reads the text of a DynamoDB number.
 * @throws ValidationException when it is no number, has more than 38 significant digits, or is out of range.
 */
export function parseDecimal(text: string): Big {
  let decimal: Big;
  try {
    // DynamoDB accepts a leading plus sign, and big.js does not.
    decimal = new Big(text.replace(/^\+(?!-)/, ''));
  } catch {
    throw validationException(`The parameter cannot be converted to a numeric value${text === '' ? '' : `: ${text}`}`);
  }
  return checkRange(decimal);
}
