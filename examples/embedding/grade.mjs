/* global window, lightcone */
// Returns the violations of a scenario. `page` is a Playwright page that has Lightcone open.
export async function grade(page, scenario) {
  await page.waitForFunction(() => window.lightcone);
  return page.evaluate((given) => {
    lightcone.load(given);
    lightcone.run();
    lightcone.act({ settle: {} });
    // Allow 120 virtual seconds; a large backlog may need more.
    lightcone.run(lightcone.frame().at_us / 1000 + 121_000);
    const violations = lightcone.trace().filter((record) => record.kind === "violation");
    return violations.map(({ data }) => ({ rule: data.rule, explain: data.explain, events: data.events }));
  }, scenario);
}
