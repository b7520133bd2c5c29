import { onHarvester } from "#test/e2e/harvester/suite.ts";
import { playSuite } from "#test/support/play-suite.ts";

playSuite(onHarvester);
