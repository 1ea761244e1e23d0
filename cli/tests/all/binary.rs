//! What the built program contains.

#[test]
fn the_program_holds_none_of_the_builds_environment() {
    let bytes = std::fs::read(env!("CARGO_BIN_EXE_lightcone")).expect("Cargo has built it");
    let text = String::from_utf8_lossy(&bytes);
    // RustPython may have been compiled with another `PATH`, but every build script gets the second
    // variable. The third text ends the path of RustPython's list of them, in the target folder.
    for part in [env!("PATH"), "CARGO_CFG_TARGET_ARCH", "env_vars.rs"] {
        assert!(!text.contains(part), "the program contains {part}");
    }
}
