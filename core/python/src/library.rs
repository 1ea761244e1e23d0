//! The functions under the standard modules in `modules/`. Each gives the same result on every
//! machine.

use crate::native::define_function;
use blake2::digest::block_api::{Buffer, UpdateCore, VariableOutputCore};
use rustpython_vm::buffer::{FormatSpec, struct_error_type};
use rustpython_vm::builtins::{PyBytesRef, PyTupleRef};
use rustpython_vm::{PyObject, PyObjectRef, PyResult, VirtualMachine};
use sha2::Digest;
use shake::ExtendableOutput;

pub(crate) fn define_all(module: &PyObject, vm: &VirtualMachine) -> PyResult<()> {
    define_function(module, "digest", digest, vm)?;
    define_function(module, "shake", shake, vm)?;
    define_function(module, "blake2", blake2, vm)?;
    define_function(module, "crc32", crc32, vm)?;
    define_function(module, "deflate", deflate, vm)?;
    define_function(module, "inflate", inflate, vm)?;
    define_function(module, "libm", call_libm, vm)?;
    define_function(module, "pack", pack, vm)?;
    define_function(module, "unpack", unpack, vm)?;
    module.set_attr("StructError", struct_error_type(vm).clone(), vm)
}

fn digest(algorithm: String, data: PyBytesRef) -> Option<Vec<u8>> {
    let data = data.as_bytes();
    Some(match algorithm.as_str() {
        "md5" => md5::Md5::digest(data).to_vec(),
        "sha1" => sha1::Sha1::digest(data).to_vec(),
        "sha224" => sha2::Sha224::digest(data).to_vec(),
        "sha256" => sha2::Sha256::digest(data).to_vec(),
        "sha384" => sha2::Sha384::digest(data).to_vec(),
        "sha512" => sha2::Sha512::digest(data).to_vec(),
        "sha3_224" => sha3::Sha3_224::digest(data).to_vec(),
        "sha3_256" => sha3::Sha3_256::digest(data).to_vec(),
        "sha3_384" => sha3::Sha3_384::digest(data).to_vec(),
        "sha3_512" => sha3::Sha3_512::digest(data).to_vec(),
        _ => return None,
    })
}

fn shake(bits: u32, data: PyBytesRef, length: u32) -> Vec<u8> {
    let mut output = vec![0; length as usize];
    match bits {
        128 => shake::Shake128::digest_xof(data.as_bytes(), &mut output),
        _ => shake::Shake256::digest_xof(data.as_bytes(), &mut output),
    }
    output
}

/// The whole final state of BLAKE2b or BLAKE2s. `hashlib.py` checks the sizes, and puts the key's
/// block before the data.
fn blake2(
    is_wide: bool,
    data: PyBytesRef,
    salt: PyBytesRef,
    person: PyBytesRef,
    key_size: usize,
    digest_size: usize,
) -> Vec<u8> {
    fn finish<Core: UpdateCore + VariableOutputCore>(
        mut core: Core,
        mut buffer: Buffer<Core>,
        data: &[u8],
    ) -> Vec<u8> {
        buffer.digest_blocks(data, |blocks| core.update_blocks(blocks));
        let mut output = Default::default();
        core.finalize_variable_core(&mut buffer, &mut output);
        output.to_vec()
    }
    let data = data.as_bytes();
    let salt = salt.as_bytes();
    let person = person.as_bytes();
    if is_wide {
        finish(
            blake2::Blake2bVarCore::new_with_params(salt, person, key_size, digest_size),
            Default::default(),
            data,
        )
    } else {
        finish(
            blake2::Blake2sVarCore::new_with_params(salt, person, key_size, digest_size),
            Default::default(),
            data,
        )
    }
}

fn crc32(data: PyBytesRef, initial: u32) -> u32 {
    let mut hasher = crc32fast::Hasher::new_with_initial(initial);
    hasher.update(data.as_bytes());
    hasher.finalize()
}

fn deflate(data: PyBytesRef, level: u8) -> Vec<u8> {
    miniz_oxide::deflate::compress_to_vec_zlib(data.as_bytes(), level)
}

fn inflate(data: PyBytesRef) -> Option<Vec<u8>> {
    miniz_oxide::inflate::decompress_to_vec_zlib(data.as_bytes()).ok()
}

/// `struct.py` passes only formats with standard sizes, since the native ones differ in the
/// browser.
fn pack(format: String, values: Vec<PyObjectRef>, vm: &VirtualMachine) -> PyResult<Vec<u8>> {
    FormatSpec::parse(format.as_bytes(), vm)?.pack(values, vm)
}

fn unpack(format: String, data: PyBytesRef, vm: &VirtualMachine) -> PyResult<PyTupleRef> {
    FormatSpec::parse(format.as_bytes(), vm)?.unpack(data.as_bytes(), vm)
}

/// Unlike the platform's functions, these give the same digits everywhere.
fn call_libm(function: String, x: f64, y: f64, z: f64) -> Option<f64> {
    Some(match function.as_str() {
        "sqrt" => libm::sqrt(x),
        "cbrt" => libm::cbrt(x),
        "exp" => libm::exp(x),
        "exp2" => libm::exp2(x),
        "expm1" => libm::expm1(x),
        "log" => libm::log(x),
        "log1p" => libm::log1p(x),
        "log2" => libm::log2(x),
        "log10" => libm::log10(x),
        "sin" => libm::sin(x),
        "cos" => libm::cos(x),
        "tan" => libm::tan(x),
        "asin" => libm::asin(x),
        "acos" => libm::acos(x),
        "atan" => libm::atan(x),
        "sinh" => libm::sinh(x),
        "cosh" => libm::cosh(x),
        "tanh" => libm::tanh(x),
        "asinh" => libm::asinh(x),
        "acosh" => libm::acosh(x),
        "atanh" => libm::atanh(x),
        "erf" => libm::erf(x),
        "erfc" => libm::erfc(x),
        "gamma" => libm::tgamma(x),
        "lgamma" => libm::lgamma(x),
        "atan2" => libm::atan2(x, y),
        "copysign" => libm::copysign(x, y),
        "fmod" => libm::fmod(x, y),
        "remainder" => libm::remainder(x, y),
        "nextafter" => libm::nextafter(x, y),
        "ldexp" => libm::ldexp(x, y as i32),
        "pow" => libm::pow(x, y),
        "fma" => libm::fma(x, y, z),
        _ => return None,
    })
}
