//! Inserts a call into every loop of a wasm module, which lets the interpreter's watchdog interrupt
//! any code.

use crate::wasm_binary::{HEADER, bytes_in, push_leb128, push_sized};
use wasmparser::{BinaryReaderError, ExternalKind, FunctionBody, Operator, Parser, Payload};

/// The exported function that is called. It has no parameters and no results.
const HOOK: &str = "on_loop";
const CALL_OPCODE: u8 = 0x10;
/// A function without calls may keep 128 bytes below the stack pointer, which is global 0. The
/// hook's own calls must not overwrite them, so they are wrapped in
/// `global.get 0; i32.const 128; i32.sub; global.set 0` and its inverse.
const SKIP_RED_ZONE: [u8; 8] = [0x23, 0, 0x41, 0x80, 1, 0x6b, 0x24, 0];
const RETURN_TO_RED_ZONE: [u8; 8] = [0x23, 0, 0x41, 0x80, 1, 0x6a, 0x24, 0];
const CODE_SECTION: u8 = 10;

/// The module with a call of [`HOOK`] at the start of each loop's body.
pub(crate) fn insert(module: &[u8]) -> Result<Vec<u8>, String> {
    rewrite(module)
        .map_err(|error| error.to_string())?
        .ok_or(format!("the module does not export {HOOK}"))
}

fn rewrite(module: &[u8]) -> Result<Option<Vec<u8>>, BinaryReaderError> {
    let payloads = Parser::new(0)
        .parse_all(module)
        .collect::<Result<Vec<_>, _>>()?;
    let mut hook = None;
    let mut imported = 0;
    let mut functions = Vec::new();
    for payload in &payloads {
        match payload {
            // The interpreter imports only functions.
            Payload::ImportSection(imports) => imported = imports.count(),
            Payload::ExportSection(exports) => {
                let mut exports = exports.clone().into_iter().flatten();
                hook =
                    exports.find(|export| export.name == HOOK && export.kind == ExternalKind::Func);
            }
            Payload::CodeSectionEntry(function) => functions.push(function),
            _ => {}
        }
    }
    let Some(hook) = hook else { return Ok(None) };
    let mut code = Vec::new();
    push_leb128(functions.len(), &mut code);
    for (index, function) in (imported..).zip(functions) {
        push_sized(
            &rewrite_function(module, function, index, hook.index)?,
            &mut code,
        );
    }
    let mut out = HEADER.to_vec();
    for (id, range) in payloads.iter().filter_map(Payload::as_section) {
        out.push(id);
        push_sized(
            if id == CODE_SECTION {
                &code
            } else {
                bytes_in(module, range)
            },
            &mut out,
        );
    }
    Ok(Some(out))
}

fn rewrite_function(
    module: &[u8],
    function: &FunctionBody<'_>,
    index: u32,
    hook: u32,
) -> Result<Vec<u8>, BinaryReaderError> {
    let mut out = Vec::new();
    let mut copied = function.range().start;
    let mut operators = function.get_operators_reader()?;
    while !operators.eof() {
        let start = operators.original_position();
        let operator = operators.read()?;
        let end = operators.original_position();
        match operator {
            Operator::Loop { .. } => {
                out.extend(bytes_in(module, copied..end));
                out.push(CALL_OPCODE);
                push_leb128(hook as usize, &mut out);
            }
            Operator::Call { .. } if index == hook => {
                out.extend(
                    [
                        bytes_in(module, copied..start),
                        &SKIP_RED_ZONE,
                        bytes_in(module, start..end),
                        &RETURN_TO_RED_ZONE,
                    ]
                    .concat(),
                );
            }
            _ => continue,
        }
        copied = end;
    }
    out.extend(bytes_in(module, copied..function.range().end));
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A module whose two functions have these instructions. It exports the first as `name`.
    fn module(name: &[u8; 7], functions: [&[u8]; 2]) -> Vec<u8> {
        let mut code = vec![2];
        for instructions in functions {
            push_sized(&[&[0], instructions, &[0x0b]].concat(), &mut code);
        }
        let types = [1, 4, 1, 0x60, 0, 0];
        let signatures = [3, 3, 2, 0, 0];
        let mut module = [
            b"\0asm\x01\0\0\0",
            &types[..],
            &signatures,
            &[7, 11, 1, 7],
            name,
            &[0, 0, CODE_SECTION],
        ]
        .concat();
        push_sized(&code, &mut module);
        module
    }

    #[test]
    fn every_loop_starts_with_a_call_of_the_hook() {
        // loop, i32.const 3, drop, loop, br 0, end, end. The constant has the same byte as the
        // opcode of `loop`.
        let before = module(
            b"on_loop",
            [&[], &[3, 0x40, 0x41, 3, 0x1a, 3, 0x40, 0x0c, 0, 0x0b, 0x0b]],
        );
        let after = [
            3, 0x40, 0x10, 0, 0x41, 3, 0x1a, 3, 0x40, 0x10, 0, 0x0c, 0, 0x0b, 0x0b,
        ];
        assert_eq!(insert(&before), Ok(module(b"on_loop", [&[], &after])));
    }

    #[test]
    fn only_the_calls_of_the_hook_skip_the_red_zone() {
        let call = [CALL_OPCODE, 1];
        let wrapped = [&SKIP_RED_ZONE[..], &call, &RETURN_TO_RED_ZONE].concat();
        assert_eq!(
            insert(&module(b"on_loop", [&call, &call])),
            Ok(module(b"on_loop", [&wrapped, &call]))
        );
    }

    #[test]
    fn a_module_without_the_hook_is_refused() {
        assert_eq!(
            insert(&module(b"another", [&[], &[]])),
            Err("the module does not export on_loop".into())
        );
    }
}
