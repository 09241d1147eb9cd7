//! A stand-in for your library. It keeps a list of words in memory, and in one file that each write replaces atomically.

use std::fs::{self, File};
use std::io::{ErrorKind, Result, Write};
use std::path::PathBuf;
use std::sync::Mutex;

pub struct Store {
    directory: PathBuf,
    writing: Mutex<()>,
    words: Mutex<Vec<String>>,
}

impl Store {
    pub fn open(directory: &str) -> Result<Self> {
        // The last process may have died between a rename and its sync.
        File::open(directory)?.sync_all()?;
        let directory = PathBuf::from(directory);
        let words = Mutex::new(match fs::read_to_string(directory.join("data")) {
            Err(error) if error.kind() == ErrorKind::NotFound => vec![],
            text => text?.lines().map(String::from).collect(),
        });
        Ok(Self {
            directory,
            writing: Mutex::new(()),
            words,
        })
    }

    pub fn rewrite(&self) -> Result<()> {
        let _writing = self.writing.lock();
        self.save(&self.words())
    }

    // only kv
    pub fn get(&self, key: &str) -> Result<Option<String>> {
        let words = self.words.lock().unwrap();
        let pair = words.chunks(2).find(|pair| pair[0] == key);
        Ok(pair.map(|pair| pair[1].clone()))
    }

    pub fn keys(&self) -> Result<Vec<String>> {
        Ok(self.words().into_iter().step_by(2).collect())
    }

    pub fn put(&self, keys_and_values: &[&str]) -> Result<()> {
        let _writing = self.writing.lock();
        let mut words = self.words();
        for pair in keys_and_values.chunks(2) {
            words = Self::without(&words, pair[0]);
            words.extend(pair.iter().map(|word| word.to_string()));
        }
        self.save(&words)
    }

    pub fn delete(&self, key: &str) -> Result<()> {
        let _writing = self.writing.lock();
        self.save(&Self::without(&self.words(), key))
    }

    fn without(words: &[String], key: &str) -> Vec<String> {
        let others = words.chunks(2).filter(|pair| pair[0] != key);
        others.flatten().cloned().collect()
    }

    // only log
    pub fn read(&self) -> Result<(u64, Vec<String>)> {
        let (_, first, values) = self.load_log()?;
        Ok((first, values))
    }

    pub fn append(&self, index: u64, added: &[&str]) -> Result<()> {
        let _writing = self.writing.lock();
        let (vote, first, mut values) = self.load_log()?;
        if index != first + values.len() as u64 {
            return Err(ErrorKind::InvalidInput.into());
        }
        values.extend(added.iter().map(|value| value.to_string()));
        self.save_log(vote, first, &values)
    }

    pub fn truncate(&self, index: u64) -> Result<()> {
        let _writing = self.writing.lock();
        let (vote, first, values) = self.load_log()?;
        self.save_log(vote, first, &values[..(index - first) as usize])
    }

    pub fn compact(&self, index: u64) -> Result<()> {
        let _writing = self.writing.lock();
        let (vote, first, values) = self.load_log()?;
        let index = index.max(first);
        self.save_log(vote, index, &values[(index - first) as usize..])
    }

    pub fn install_snapshot(&self, index: u64) -> Result<()> {
        let _writing = self.writing.lock();
        self.save_log(self.vote()?, index + 1, &[])
    }

    pub fn vote(&self) -> Result<[u64; 2]> {
        Ok(self.load_log()?.0)
    }

    pub fn set_vote(&self, term: u64, node: u64) -> Result<()> {
        let _writing = self.writing.lock();
        let (_, first, values) = self.load_log()?;
        self.save_log([term, node], first, &values)
    }

    fn load_log(&self) -> Result<([u64; 2], u64, Vec<String>)> {
        let number = |word: &str| word.parse().map_err(|_| ErrorKind::InvalidData);
        Ok(match &self.words()[..] {
            [term, node, first, values @ ..] => {
                let vote = [number(term)?, number(node)?];
                (vote, number(first)?, values.to_vec())
            }
            _ => ([0, 0], 1, vec![]),
        })
    }

    fn save_log(&self, [term, node]: [u64; 2], first: u64, values: &[String]) -> Result<()> {
        let header = [term, node, first].map(|number| number.to_string());
        self.save(&[&header, values].concat())
    }

    // only queue
    pub fn push(&self, value: &str) -> Result<()> {
        let _writing = self.writing.lock();
        let mut values = self.words();
        values.push(value.into());
        self.save(&values)
    }

    pub fn pop(&self) -> Result<Option<String>> {
        let _writing = self.writing.lock();
        match &self.words()[..] {
            [oldest, rest @ ..] => self.save(rest).map(|()| Some(oldest.clone())),
            [] => Ok(None),
        }
    }

    // end only
    /// Returns a copy, which takes effect once it is saved.
    fn words(&self) -> Vec<String> {
        self.words.lock().unwrap().clone()
    }

    fn save(&self, words: &[String]) -> Result<()> {
        let temporary = self.directory.join("data.tmp");
        let mut file = File::create(&temporary)?;
        file.write_all(words.join("\n").as_bytes())?;
        file.sync_all()?;
        fs::rename(temporary, self.directory.join("data"))?;
        *self.words.lock().unwrap() = words.to_vec();
        File::open(&self.directory)?.sync_all()
    }
}
