interface Part {
  readonly summary: string;
  readonly commands: readonly string[];
}

const files = (...names: readonly string[]): string =>
  `vitest run --project release ${names.map((name) => `test/release/${name}.test.ts`).join(" ")}`;

const kind = (runner: string): Part => ({
  summary: `the chart on a kind cluster, with the runner ${runner}`,
  commands: [`node test/e2e/run.ts cluster --runner ${runner}`],
});

/** The parts of `npm run test:release`, the quick ones first. */
export const parts: Readonly<Record<string, Part>> = {
  images: { summary: "the image for both architectures", commands: [files("image", "image-architecture")] },
  signatures: { summary: "a signed release, verified by cosign", commands: [files("release-signatures")] },
  install: {
    summary: "the command from npm, git and one file; the commands of docs/install.md",
    commands: [files("installed", "install-page")],
  },
  skaffold: { summary: "skaffold.yaml and its profiles", commands: [files("skaffold")] },
  "kind-in-process": kind("in-process"),
  "kind-keda": kind("keda"),
  "kind-knative": kind("knative"),
  incus: {
    summary: "Incus 7, and the cluster of `capfn generate --on incus`",
    commands: [
      "node test/e2e/run.ts incus-7",
      "node test/e2e/run.ts incus --all --on incus --only generated",
    ],
  },
  soak: {
    summary: "generated fault plans: five minutes on Harvester, two each on LXD and Incus",
    commands: ["--minutes 5", "--minutes 2 --on lxd", "--minutes 2 --on incus"].map(
      (flags) => `node test/chaos/soak.ts ${flags}`,
    ),
  },
};
