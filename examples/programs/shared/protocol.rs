//! Reads chronik's requests and prints the responses, for the adapters in Rust.

use std::error::Error;

/// The words that follow "ok", or `None` for an optional request that the library lacks.
pub type Response = Result<Option<Vec<String>>, Box<dyn Error>>;

/// Answers each line of standard input.
pub fn serve(mut handle: impl FnMut(&[&str]) -> Response) -> std::io::Result<()> {
    for line in std::io::stdin().lines() {
        match handle(&line?.split(' ').collect::<Vec<_>>()) {
            Ok(Some(words)) if words.is_empty() => println!("ok"),
            Ok(Some(words)) => println!("ok {}", words.join(" ")),
            Ok(None) => println!("unsupported"),
            Err(error) => println!("error {}", error.to_string().replace('\n', " ")),
        }
    }
    Ok(())
}
