//! The 64-bit HighwayHash, for src/engines/nats/disk/highway-hash.ts. The caller copies its bytes into `input`.
//! It uses no SIMD instructions, because Node.js rejects them on a processor without SSE4.1.
#![no_std]

use core::panic::PanicInfo;
use highway::{HighwayHash, Key, PortableHash};

const INPUT_BYTES: usize = 64 * 1024;

static mut KEY: [u64; 4] = [0; 4];
static mut INPUT: [u8; INPUT_BYTES] = [0; INPUT_BYTES];
/// The state of a hash whose bytes did not fit into `INPUT`.
static mut UNFINISHED: Option<PortableHash> = None;

#[no_mangle]
pub extern "C" fn key() -> *mut [u64; 4] {
    &raw mut KEY
}

#[no_mangle]
pub extern "C" fn input() -> *mut [u8; INPUT_BYTES] {
    &raw mut INPUT
}

#[no_mangle]
pub extern "C" fn input_bytes() -> usize {
    INPUT_BYTES
}

/// Adds the whole input to the hash.
#[no_mangle]
pub extern "C" fn append() {
    // An instance has one thread, and no function keeps a reference.
    unsafe { UNFINISHED = Some(appended(INPUT_BYTES)) }
}

/// Adds the first `bytes` bytes of the input, and ends the hash.
#[no_mangle]
pub extern "C" fn finish(bytes: usize) -> u64 {
    unsafe { appended(bytes).finalize64() }
}

#[inline(always)]
unsafe fn appended(bytes: usize) -> PortableHash {
    let unfinished = (&raw mut UNFINISHED).replace(None);
    let mut hash = unfinished.unwrap_or_else(|| PortableHash::new(Key(KEY)));
    hash.append(&(&*input())[..bytes]);
    hash
}

#[panic_handler]
fn panic(_: &PanicInfo) -> ! {
    core::arch::wasm32::unreachable()
}
