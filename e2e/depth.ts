/** Whether this is `cargo xtask test --full`, which adds the tests tagged `@full` and widens the sweeps. */
export const IS_FULL: boolean = Number(process.env.LIGHTCONE_CASES) >= 100;
