// Arrivals: the member "arrivals" of a group of clients, once its file has been read into the document
// (tools/host/files/arrivals.hpp).
#pragma once

#include <array>
#include <string>
#include <vector>

#include "sim/scenario/format.hpp"
#include "sim/scenario/scenario.hpp"

namespace sim::format {

inline constexpr std::array kArrivals{
    Field{"file", "text", "CSV, an access log or JSON lines, also compressed. A path counts from the folder of the scenario."},
    Field{"time", "column", "The column with the start of a request: its name, or its number from 1. Default: found by its name."},
    Field{"end", "column", "The column with the end of a request, if there is none with its start. Default: found by its name."},
    Field{"duration", "column", "The column with the time that serving a request took; \"\": none. Default: found by its name."},
    Field{"function", "column", "The column with the name of the function; \"\": none. Default: found by its name."},
    Field{"unit", "ns|us|ms|s|min|h|d", "The unit of times that are plain numbers. Default: as the column's name says, or s."},
    Field{"duration_unit", "ns|us|ms|s|min|h|d", "The same for durations. Default: as the column's name says, or \"unit\"."},
    Field{"count", "column", "Each row is an interval, and this column has its number of requests; \"\": each row is one request."},
    Field{"rate", "column", "Each row is an interval, and this column has its requests for each \"per\"."},
    Field{"counter", "column", "Each row is a reading of a counter of requests in this column."},
    Field{"per", "ns|us|ms|s|min|h|d", "The unit of time of \"rate\". Default: as the column's name says, or s."},
    Field{"step", "duration", "The requests of a row come at random within this time. Default: the usual gap of a series."},
    Field{"where", "text", "COLUMN=VALUE: only these rows are read. The value * is any; \"\": all rows."},
    Field{"decimal", "point|comma", "The decimal mark. Needed only if no number of the file shows it."},
    Field{"dates", "day-first|month-first", "How to read 01/02/2024. Needed only if no date of the file shows it."},
    Field{"skip", "duration", "The replay begins this far into the recording. Default: 0s."},
    Field{"speed", "ratio", "With 2, the requests come twice as fast. Durations stay. Default: 1."},
    Field{"times", "durations", "In place of a file: when each request begins."},
    Field{"durations", "durations", "For each of \"times\": how long serving it takes; null: not known."},
    Field{"functions", "texts", "The names of the functions."},
    Field{"calls", "counts", "For each of \"times\": its place in \"functions\", from 0."},
    Field{"read_as", "text", "How the file was read, for the report."},
};

}  // namespace sim::format

namespace sim {

/// Reads "arrivals" into the workload of a group whose other members are read. `clients`: its object. `end`: of the run.
void read_arrivals(const Value& clients, const std::string& group_path, Time end, ClientPlan& group, std::vector<Error>& errors);

/// The scenario's document, without the arrivals that come after the end of its run.
Value with_needed_arrivals(const Scenario& scenario);

}  // namespace sim
