import { onPage } from "#test/e2e/view/suite.ts";
import { playSuite } from "#test/support/play-suite.ts";

playSuite(onPage);
