import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Executors;

/** The mistake: it keeps its one connection for ever, also after the driver has closed it. */
public class Web {
  private static final boolean FIXED = System.getenv("FIXED") != null;
  // Without socketTimeout, it waits for ever if the database goes away between a request and its answer, and the FIN is lost.
  private static final String DATABASE =
      "jdbc:postgresql://db/postgres?user=postgres&sslmode=disable&connectTimeout=2" + (FIXED ? "&socketTimeout=10" : "");
  private static final String OPENAPI = """
      {"openapi": "3.0.3", "info": {"title": "Orders", "version": "1"},
       "paths": {"/orders/count": {"get": {"responses": {"200": {"description": "The number of orders"}}}}}}
      """;
  private static Connection connection;

  private static synchronized String countOrders() throws SQLException {
    if (connection == null || (FIXED && connection.isClosed())) {
      connection = DriverManager.getConnection(DATABASE);
    }
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT count(*) FROM orders")) {
      rows.next();
      return rows.getString(1);
    }
  }

  private static void answer(HttpExchange exchange, int status, String type, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  private static void serve(HttpExchange exchange) throws IOException {
    try {
      switch (exchange.getRequestURI().getPath()) {
        case "/" -> answer(exchange, 200, "text/plain", "Orders");
        case "/openapi.json" -> answer(exchange, 200, "application/json", OPENAPI);
        case "/orders/count" -> answer(exchange, 200, "application/json", countOrders());
        default -> answer(exchange, 404, "text/plain", "Not found");
      }
    } catch (SQLException error) {
      answer(exchange, 500, "text/plain", error.getMessage());
    } finally {
      exchange.close();
    }
  }

  public static void main(String[] arguments) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
    server.createContext("/", Web::serve);
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
  }
}
