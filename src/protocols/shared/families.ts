/**
 * Protocol families: declarations that several protocols share, and that their shared steps read by name. The build
 * turns the names into enums such as `RumorField` and `SwimCell` (assembly/runtime/names.ts). For a family with a
 * `model`, it also generates the step types in steps/NAME.model.ts.
 */
import { modelEntries } from "../model-entries.js";
import type { Measures, Protocol, ProtocolSettings } from "../protocol.js";
import { arrivalMeasures, arrivalModel } from "./arrivals.js";
import { decisionMeasures, decisionModel, decisionParameters } from "./decisions.js";
import { detectorFields, detectorMeasures, subjects } from "./detector.js";
import { ethModel, ethParameters } from "./eth-relay.js";
import { itemCells, itemFields, itemModel, itemParameters } from "./items.js";
import { memberlistParameters, memberlistState } from "./memberlist.js";
import { pbftMeasures, pbftModel, pbftParameters } from "./pbft.js";
import { rumorFields } from "./rumor.js";
import { swimModel } from "./swim-model.js";
import { swimMeasures, swimParameters } from "./swim.js";
import {
  transactionCells,
  transactionFields,
  transactionModel,
  transactionParameters,
} from "./transactions.js";

interface Family extends Pick<Protocol, "kinds" | "timers" | "model"> {
  readonly parameters?: Protocol["parameters"];
  /** The family's arrays in memory. The function is called with the defaults of `parameters`. */
  fields?(this: void, settings: ProtocolSettings): ReturnType<Protocol["fields"]>;
  /** The accumulators that the steps fill for the measures. */
  readonly cells?: readonly { readonly name: string }[];
}

/** `arrivalMeasures` adds the family's cells to a model's own. Given these, it returns the family's cells alone. */
const NO_OWN_MEASURES = { cells: [], derive: () => ({}), summary: () => ({}) };

/** The table `families` below, in the form in which the compiler of steps reads declarations. */
export function familyDeclarations() {
  return Object.entries(families).map(([id, family]) => {
    const { cells = [], fields: listedFields = () => [], ...declared } = family;
    // The compiler reads only the names of the cells, so the rest of `Measures` can be missing.
    const measures = { cells } as unknown as Measures;
    // A model's state adds fields to those that the family lists.
    const fields =
      declared.model === undefined
        ? listedFields
        : modelEntries(declared.model, listedFields).fields;
    return { parameters: {}, ...declared, id, fields, measures };
  });
}

const families: Readonly<Record<string, Family>> = {
  // For shared steps that need no declarations, only the step types that every model has.
  Plain: { model: {} },
  Rumor: { fields: rumorFields },
  Detector: {
    parameters: { subjects },
    fields: detectorFields,
    cells: detectorMeasures().cells,
  },
  Arrival: {
    fields: detectorFields,
    cells: arrivalMeasures(NO_OWN_MEASURES).cells,
    model: arrivalModel,
  },
  Swim: {
    parameters: swimParameters,
    fields: detectorFields,
    cells: swimMeasures.cells,
    model: swimModel,
  },
  Item: {
    parameters: itemParameters,
    fields: itemFields,
    cells: itemCells,
    model: itemModel,
  },
  Decision: {
    parameters: decisionParameters,
    model: decisionModel,
    cells: decisionMeasures({}).cells,
  },
  Pbft: { parameters: pbftParameters, model: pbftModel, cells: pbftMeasures.cells },
  Transaction: {
    parameters: transactionParameters,
    fields: transactionFields,
    cells: transactionCells,
    model: transactionModel,
  },
  Eth: { parameters: ethParameters, fields: itemFields, model: ethModel },
  Memberlist: { parameters: memberlistParameters, fields: detectorFields, model: memberlistState },
};
