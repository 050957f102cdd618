// Bugs of a Java program. The first argument chooses one, and the second is a value that varies.
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;

public class Ledger {
  static final List<Integer> entries = new ArrayList<>();

  static int entry(int i) { return entries.get(i); }
  static int undo(int i) { return entries.get(i - 1); }
  static int visit(int depth) { return descend(depth + 1) + 1; }
  static int descend(int depth) { return visit(depth + 1) + 1; }

  static void load(Callable<Object> read) {
    try {
      read.call();
    } catch (Exception e) {
      throw new IllegalStateException("cannot load ledger " + UUID.randomUUID(), e);
    }
  }

  public static void main(String[] args) {
    int value = Integer.parseInt(args[1]);
    if (value % 2 == 1) Logger.getGlobal().log(Level.SEVERE, "the database is away", new ConnectException("Connection refused"));
    switch (args[0]) {
      case "entry" -> entry(value);
      case "undo" -> undo(value);
      case "chained-missing" -> load(() -> Files.readString(Path.of("segment-" + value).toAbsolutePath()));
      case "chained-number" -> load(() -> Integer.parseInt("x" + value));
      default -> System.exit(value % 2 == 0 ? visit(0) : descend(0));
    }
  }
}
