//! Debug sections that are read from their file one page at a time, when they are first used.
use addr2line::gimli::{Error, LittleEndian, Reader, ReaderOffsetId, Result};
use std::arch::wasm32::memory_grow;
use std::borrow::Cow;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

const PAGE: usize = 65536;

/// For each page of the memory, whether the host has filled it.
static FILLED: [AtomicBool; 65536] = [const { AtomicBool::new(false) }; 65536];

#[link(wasm_import_module = "host")]
extern "C" {
    /// Returns the size of a section, and 0 if there is none. Its contents belong at `start`.
    fn open_section(is_supplementary: bool, name: *const u8, name_length: usize, start: usize) -> usize;
    /// Copies the page at `address` from the section to which it belongs.
    fn fill_page(address: usize);
}

/// A range of the memory within one section.
#[derive(Clone, Copy, Debug)]
pub struct Section {
    start: usize,
    length: usize,
}

impl Section {
    /// Reserves new pages for the section. They take no physical memory until they are filled.
    pub fn open(name: &str, is_supplementary: bool) -> Result<Section> {
        let start = memory_grow(0, 0) * PAGE;
        let length = unsafe { open_section(is_supplementary, name.as_ptr(), name.len(), start) };
        match memory_grow(0, length.div_ceil(PAGE)) {
            usize::MAX => Err(Error::Io),
            _ => Ok(Section { start, length }),
        }
    }

    fn bytes(&self) -> &'static [u8] {
        if self.length == 0 {
            return &[];
        }
        for page in self.start / PAGE..=(self.start + self.length - 1) / PAGE {
            if !FILLED[page].swap(true, Relaxed) {
                unsafe { fill_page(page * PAGE) }
            }
        }
        // The pages are never freed, and never written again.
        unsafe { std::slice::from_raw_parts(self.start as *const u8, self.length) }
    }

    fn ended(&self) -> Error {
        Error::UnexpectedEof(self.offset_id())
    }
}

impl Reader for Section {
    type Endian = LittleEndian;
    type Offset = usize;

    fn endian(&self) -> LittleEndian {
        LittleEndian
    }

    fn len(&self) -> usize {
        self.length
    }

    fn empty(&mut self) {
        self.length = 0;
    }

    fn truncate(&mut self, length: usize) -> Result<()> {
        *self = self.split(length)?;
        Ok(())
    }

    fn offset_from(&self, base: &Section) -> usize {
        self.start - base.start
    }

    fn offset_id(&self) -> ReaderOffsetId {
        ReaderOffsetId(self.start as u64)
    }

    fn lookup_offset_id(&self, id: ReaderOffsetId) -> Option<usize> {
        (id.0 as usize).checked_sub(self.start).filter(|offset| *offset <= self.length)
    }

    fn find(&self, byte: u8) -> Result<usize> {
        let mut rest = *self;
        while rest.read_u8()? != byte {}
        Ok(rest.offset_from(self) - 1)
    }

    fn skip(&mut self, length: usize) -> Result<()> {
        self.split(length).map(drop)
    }

    fn split(&mut self, length: usize) -> Result<Section> {
        if length > self.length {
            return Err(self.ended());
        }
        let head = Section { start: self.start, length };
        self.start += length;
        self.length -= length;
        Ok(head)
    }

    fn to_slice(&self) -> Result<Cow<'_, [u8]>> {
        Ok(self.bytes().into())
    }

    fn to_string(&self) -> Result<Cow<'_, str>> {
        std::str::from_utf8(self.bytes()).map(Cow::from).map_err(|_| Error::BadUtf8)
    }

    fn to_string_lossy(&self) -> Result<Cow<'_, str>> {
        Ok(String::from_utf8_lossy(self.bytes()))
    }

    fn read_slice(&mut self, into: &mut [u8]) -> Result<()> {
        into.copy_from_slice(self.split(into.len())?.bytes());
        Ok(())
    }
}
