import { contract } from "#test/e2e/contract/suite.ts";
import { playSuite } from "#test/support/play-suite.ts";

playSuite(contract);
