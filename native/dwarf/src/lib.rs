//! Reads DWARF and demangles names for src/disk/source-lines/reader.ts, which limits the time of each call.
mod section;

use addr2line::gimli::{Dwarf, Reader, Result};
use addr2line::Context;
use cpp_demangle::{DemangleOptions, Symbol};
use section::Section;
use std::fmt::{self, Write};

const TEXT_MAX: usize = 16384;
const INLINED_MAX: usize = 100;

#[link(wasm_import_module = "host")]
extern "C" {
    /// Writes the input of the current call, and returns its length.
    fn take_text(into: *mut u8, capacity: usize) -> usize;
    /// Adds one text to the result of the current call.
    fn give_text(text: *const u8, length: usize);
}

fn give(text: &str) {
    unsafe { give_text(text.as_ptr(), text.len().min(TEXT_MAX)) }
}

/// Indexes the host's sections. Returns null if they are damaged.
#[no_mangle]
pub extern "C" fn open() -> Option<Box<Context<Section>>> {
    let mut dwarf = Dwarf::load(|id| Section::open(id.name(), false)).ok()?;
    dwarf.load_sup(|id| Section::open(id.name(), true)).ok()?;
    Context::from_dwarf(dwarf).ok().map(Box::new)
}

/// Gives the compilation directory, and then the function, file and line of each frame, the innermost first.
/// Returns false if the result is incomplete.
#[no_mangle]
pub extern "C" fn find_frames(context: &Context<Section>, address: u64) -> bool {
    give_frames(context, address).is_ok()
}

fn give_frames(context: &Context<Section>, address: u64) -> Result<()> {
    let mut frames = context.find_frames(address).skip_all_loads()?;
    let unit = context.find_dwarf_and_unit(address).skip_all_loads();
    give_string(unit.and_then(|unit| unit.comp_dir))?;
    for _ in 0..INLINED_MAX {
        let Some(frame) = frames.next()? else { break };
        give_string(frame.function.map(|function| function.name))?;
        let (file, line) = frame.location.map_or((None, None), |location| (location.file, location.line));
        give(file.unwrap_or(""));
        give(&line.unwrap_or(0).to_string());
    }
    Ok(())
}

fn give_string(string: Option<Section>) -> Result<()> {
    match string {
        Some(string) => give(&string.to_string_lossy()?),
        None => give(""),
    }
    Ok(())
}

/// A short symbol can stand for a name of any length.
struct LimitedText(String);

impl Write for LimitedText {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        if self.0.len() + text.len() > TEXT_MAX {
            return Err(fmt::Error);
        }
        self.0.write_str(text)
    }
}

/// Takes a symbol. If it is one of Rust or C++, gives the language and the name, without hash or parameters.
#[no_mangle]
pub extern "C" fn demangle() {
    let mut bytes = [0; TEXT_MAX];
    let length = unsafe { take_text(bytes.as_mut_ptr(), TEXT_MAX) };
    let symbol = String::from_utf8_lossy(&bytes[..length]);
    let mut name = LimitedText(String::new());
    // The beginning of a name that is too long is still of use.
    if let Ok(rust) = rustc_demangle::try_demangle(&symbol) {
        let _ = write!(name, "{rust:#}");
        give("rust");
    } else if let Ok(cpp) = Symbol::new(symbol.as_bytes()) {
        let _ = cpp.structured_demangle(&mut name, &DemangleOptions::new().no_params().no_return_type());
        give("c++");
    } else {
        return;
    }
    give(&name.0);
}
