/**
 * Computes phi for an accrual failure detector: -log10 of the probability that a heartbeat interval exceeds the current
 * silence (Hayashibara et al. 2004).
 */
import { exponential, naturalLog } from "../../../../assembly/internal";

export const LN_10: f64 = 2.302585092994046;
/** ln sqrt(2 pi), 1 / sqrt(2 pi). */
const LN_SQRT_2_PI: f64 = 0.9189385332046727;
const DENSITY_AT_0: f64 = 0.3989422804014327;
/** From this many deviations on, a continued fraction computes the tail. Below, a series does. */
const FAR: f64 = 3.0;
/** This many deviations below the mean, phi is less than 1e-6 and counts as 0. */
const EARLY: f64 = -5.0;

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
  if (z < EARLY) return 0.0;
  if (z < FAR) return 0.0 - naturalLog(normalTail(z)) / LN_10;
  return (z * z * 0.5 + LN_SQRT_2_PI - naturalLog(tailOverDensity(z))) / LN_10;
}

/** P(Z > z) for |z| <= 5: half minus the density times sum of z^(2k+1) / (1 3 5 … (2k+1)). */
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

/** Laplace's continued fraction of tail over density, z >= 3: 60 terms give 12 digits. */
function tailOverDensity(z: f64): f64 {
  let rest = z;
  for (let k: f64 = 60; k > 0; k = k - 1.0) rest = z + k / rest;
  return 1.0 / rest;
}

/**
 * Akka's logistic approximation of the normal distribution (PhiAccrualFailureDetector). Its phi reaches 8 at 5.2
 * standard deviations, and the exact phi at 5.6.
 */
export function phiLogistic(silence: f64, mean: f64, deviation: f64): f64 {
  const z = (silence - mean) / deviation;
  if (z < EARLY) return 0.0;
  const power = z * (1.5976 + 0.070566 * z * z);
  // ln(1 + e^power), without an overflow.
  const larger: f64 = power > 0.0 ? power : 0.0;
  return (larger + naturalLog(1.0 + exponential(power - 2.0 * larger))) / LN_10;
}
