import { expect, it } from "vitest";
import { bench, destroyed } from "./remediation-world.ts";

it.each([
  ["m-1", { workers: 4 }, "m-0", "RemediationStorm"],
  ["cp-1", { workers: 5, controlPlanes: 3 }, "cp-0", "EtcdQuorumAtRisk"],
])(
  "%s is not rebooted when the index has not heard that another Node failed",
  async (ill, shape, other, why) => {
    const b = bench(ill, shape);
    const { workloadApi } = b.deps;
    const get = workloadApi.get.bind(workloadApi);
    // The Node fails once the step has begun, so only its own reads can see it.
    workloadApi.get = (type, name) => {
      b.setReady(other, "False");
      return get(type, name);
    };
    await b.run();
    expect([b.status().phase, b.why("RemediationAllowed")]).toEqual(["Held", why]);
    expect(destroyed(b)).toEqual([]);
  },
);
