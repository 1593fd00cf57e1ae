/**
 * Computes phi for an accrual failure detector: -log10 of the probability that a heartbeat interval exceeds the current
 * silence (Hayashibara et al. 2004).
 */
import { exponential, naturalLog } from "../../../../assembly/internal";

export const LN_10: f64 = 2.302585092994046;
const LN_SQRT_2_PI: f64 = 0.9189385332046727;
/** 1 / sqrt(2 pi). The density of the standard normal distribution at z is this times e^(-z^2 / 2). */
const DENSITY_AT_0: f64 = 0.3989422804014327;
/**
 * z is the number of standard deviations by which the silence exceeds the mean, and the "tail" is the probability of an
 * even longer interval. Below this z, a series computes the tail. From this z on, a continued fraction does.
 */
const FAR_TAIL_Z: f64 = 3.0;
/** This many deviations below the mean, phi is less than 1e-6 and counts as 0. */
const NEGLIGIBLE_Z: f64 = -5.0;

/**
 * Phi for exponentially distributed intervals, as in Cassandra: silence / (mean * ln 10).
 * @param mean in the unit of silence, > 0
 */
export function phiExponential(silence: f64, mean: f64): f64 {
  return silence / mean / LN_10;
}

/**
 * Phi for normally distributed intervals.
 * @param deviation standard deviation, > 0
 */
export function phiNormal(silence: f64, mean: f64, deviation: f64): f64 {
  const z = (silence - mean) / deviation;
  if (z < NEGLIGIBLE_Z) return 0.0;
  if (z < FAR_TAIL_Z) return 0.0 - naturalLog(normalTail(z)) / LN_10;
  // A far tail can be too small for an f64, so this uses logarithms: -ln(tail) = -ln(density) - ln(tail / density).
  const minusLogDensity: f64 = z * z * 0.5 + LN_SQRT_2_PI;
  return (minusLogDensity - naturalLog(tailOverDensity(z))) / LN_10;
}

/** The tail for |z| <= 5, from 70 terms of the series 1/2 - density(z) * (z + z^3 / 3 + z^5 / (3 * 5) + …). */
function normalTail(z: f64): f64 {
  const square = z * z;
  let term = z;
  let sum = z;
  for (let odd: f64 = 3; odd < 140; odd = odd + 2.0) {
    term = (term * square) / odd;
    sum = sum + term;
  }
  return 0.5 - DENSITY_AT_0 * exponential(square * -0.5) * sum;
}

/**
 * The tail divided by the density, for z >= 3. This is Laplace's continued fraction 1 / (z + 1 / (z + 2 / (z + …))),
 * evaluated from the inside out. 60 terms give 12 digits.
 */
function tailOverDensity(z: f64): f64 {
  let denominator = z;
  for (let k: f64 = 60; k > 0; k = k - 1.0) denominator = z + k / denominator;
  return 1.0 / denominator;
}

/**
 * Akka's logistic approximation of the normal distribution (PhiAccrualFailureDetector). Its phi reaches 8 at 5.2
 * standard deviations, and the exact phi at 5.6.
 */
export function phiLogistic(silence: f64, mean: f64, deviation: f64): f64 {
  const z = (silence - mean) / deviation;
  if (z < NEGLIGIBLE_Z) return 0.0;
  const power = z * (1.5976 + 0.070566 * z * z);
  // The tail is about 1 / (1 + e^power), so phi is ln(1 + e^power) / ln 10. To avoid an overflow, that logarithm is
  // computed as max(power, 0) + ln(1 + e^-|power|).
  const larger: f64 = power > 0.0 ? power : 0.0;
  return (larger + naturalLog(1.0 + exponential(power - 2.0 * larger))) / LN_10;
}
