// Bugs of a Rust program. The first argument chooses one, and the second is a value that varies.
fn entry(entries: &[u32], i: usize) -> u32 {
    entries[i]
}

fn undo(entries: &[u32], i: usize) -> u32 {
    entries[i - 1]
}

fn serve(bug: &str, value: usize) {
    let entries = vec![0; value % 7];
    match bug {
        "entry" => drop(entry(&entries, value)),
        "undo" => drop(undo(&entries, value)),
        "missing" => drop(std::fs::read(format!("segment-{value}")).unwrap()),
        "folder" => drop(std::fs::read(".").unwrap()),
        _ => assert_eq!(value, 0, "the books do not balance"),
    }
}

fn main() {
    let args: Vec<String> = std::env::args().collect();
    let value: usize = args[2].parse().unwrap();
    if value % 2 == 1 {
        eprintln!("error: 10.0.0.{}:5432: Connection refused (os error 111)", value % 250);
    }
    let worker = std::thread::Builder::new().name(format!("worker-{}", value % 9));
    worker.spawn(move || serve(&args[1], value)).unwrap().join().unwrap();
}
