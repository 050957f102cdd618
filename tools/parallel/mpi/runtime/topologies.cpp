// Grids and graphs. Ranks are never reordered, which the standard allows.
#include "tools/parallel/mpi/runtime/communicators.hpp"

using namespace faultline::mpi;

namespace {

using Numbers = std::vector<int>;

Numbers numbers(const int* array, int count, const char* what) {
  given(array, what, not_negative(count, "a count of"));
  return {array, array + count};
}

void give_all(int* to, int room, const Numbers& values) {
  const int count = std::min(not_negative(room, "an array of length"), static_cast<int>(values.size()));
  std::copy_n(values.begin(), count, to_write(to, "a result", count));
}

const Topology& topology_of(MPI_Comm comm, int kind) {
  const Topology& topology = comm_of(comm).topology;
  if (topology.kind != kind) throw Mistake{MPI_ERR_TOPOLOGY, "with a communicator that does not have this kind of topology"};
  return topology;
}

Numbers coordinates(const Topology& grid, int rank) {
  Numbers out(grid.sizes.size());
  for (std::size_t d = out.size(); d-- > 0; rank /= grid.sizes[d]) out[d] = rank % grid.sizes[d];
  return out;
}

/// MPI_PROC_NULL: beyond a border.
int rank_at(const Topology& grid, const Numbers& place) {
  int rank = 0;
  for (std::size_t d = 0; d < place.size(); ++d) {
    const int size = grid.sizes[d];
    if (grid.periods[d] == 0 && (place[d] < 0 || place[d] >= size)) return MPI_PROC_NULL;
    rank = rank * size + (place[d] % size + size) % size;
  }
  return rank;
}

int shifted(const Topology& grid, int rank, std::size_t dimension, int by) {
  Numbers place = coordinates(grid, rank);
  place[dimension] += by;
  return rank_at(grid, place);
}

void hand_out_grid(MPI_Comm* to, const std::shared_ptr<Comm>& comm, Topology grid) {
  for (std::size_t d = 0; comm && d < grid.sizes.size(); ++d) {
    for (const int by : {-1, 1}) grid.sources.push_back(shifted(grid, comm->rank, d, by));
  }
  grid.destinations = grid.sources;
  if (comm) comm->topology = std::move(grid);
  hand_out_comm(to, comm);
}

/// The first `ranks` of a communicator. All must describe the same topology.
std::shared_ptr<Comm> first_ranks(MPI_Comm handle, long ranks, const Topology& topology) {
  Comm& parent = intracomm_of(handle);
  if (ranks > parent.size())
    wrong(MPI_ERR_DIMS, "a topology of size", ranks, "the communicator has " + to_string(parent.size()) + " ranks");
  const auto color = static_cast<int>(sim::digest_of(std::pair(topology.sizes, topology.periods)) >> 33U);
  auto made = split(parent, parent.rank < ranks ? color : MPI_UNDEFINED, 0);
  if (made && made->size() != ranks) throw Mistake{MPI_ERR_TOPOLOGY, "with another topology than other ranks"};
  return made;
}

Numbers neighbors_in(const Topology& graph, int rank) {
  return {graph.periods.begin() + (rank == 0 ? 0 : graph.sizes[rank - 1]), graph.periods.begin() + graph.sizes[rank]};
}

Numbers weights_of(const int* weights, int count) {
  return weights == MPI_UNWEIGHTED ? Numbers(count, 1) : numbers(weights, count, "the weights");
}

/// `count` factors of `product`, none above `most`, falling, and with the smallest possible first one. Empty: there are none.
Numbers factors(int product, int count, int most) {
  if (count == 1) return product <= most ? Numbers{product} : Numbers{};
  for (int first = 1; first <= std::min(most, product); ++first) {
    Numbers rest = product % first == 0 ? factors(product / first, count - 1, first) : Numbers{};
    if (rest.empty()) continue;
    rest.insert(rest.begin(), first);
    return rest;
  }
  return {};
}

}  // namespace

int MPI_Dims_create(int ranks, int dimensions, int sizes[]) {
  return run(HERE, [&] {
    int open = 0;
    int rest = ranks;
    for (const int size : numbers(sizes, dimensions, "the dimensions")) {
      if (not_negative(size, "a dimension of", MPI_ERR_DIMS) == 0) ++open;
      if (size > 0) rest = rest % size == 0 ? rest / size : 0;
    }
    if (rest < 1 || (open == 0 && rest != 1))
      wrong(MPI_ERR_DIMS, "a number of ranks of", ranks, "the given dimensions do not make it");
    const Numbers found = open == 0 ? Numbers() : factors(rest, open, rest);
    if (open > 0) to_write(sizes, "the dimensions", dimensions);
    for (int d = 0, next = 0; d < dimensions; ++d) sizes[d] = sizes[d] == 0 ? found[next++] : sizes[d];
  });
}

int MPI_Topo_test(MPI_Comm comm, int* kind) {
  return run(HERE, [&] { give(kind, comm_of(comm).topology.kind); });
}

int MPI_Cart_create(MPI_Comm comm, int dimensions, const int sizes[], const int periods[], int, MPI_Comm* made) {
  return run(HERE, [&] {
    comm_of(comm);
    Topology grid{.kind = MPI_CART,
                  .sizes = numbers(sizes, dimensions, "the dimensions"),
                  .periods = numbers(periods, dimensions, "the periods")};
    for (int& period : grid.periods) period = period != 0 ? 1 : 0;
    long ranks = 1;
    for (const int size : grid.sizes) {
      if (size < 1) wrong(MPI_ERR_DIMS, "a dimension of", size, "it must be positive");
      ranks = std::min(ranks * size, 1L << 31);
    }
    hand_out_grid(made, first_ranks(comm, ranks, grid), grid);
  });
}

int MPI_Cart_sub(MPI_Comm comm, const int kept[], MPI_Comm* made) {
  return run(HERE, [&] {
    const Topology& grid = topology_of(comm, MPI_CART);
    Topology part{.kind = MPI_CART};
    Numbers corner = coordinates(grid, comm_of(comm).rank);
    for (std::size_t d = 0; d < corner.size(); ++d) {
      if (given(kept, "the dimensions")[d] == 0) continue;
      corner[d] = 0;
      part.sizes.push_back(grid.sizes[d]);
      part.periods.push_back(grid.periods[d]);
    }
    hand_out_grid(made, split(comm_of(comm), rank_at(grid, corner), 0), part);
  });
}

int MPI_Cartdim_get(MPI_Comm comm, int* dimensions) {
  return run(HERE, [&] { give(dimensions, topology_of(comm, MPI_CART).sizes.size()); });
}

int MPI_Cart_get(MPI_Comm comm, int room, int sizes[], int periods[], int place[]) {
  return run(HERE, [&] {
    const Topology& grid = topology_of(comm, MPI_CART);
    give_all(sizes, room, grid.sizes);
    give_all(periods, room, grid.periods);
    give_all(place, room, coordinates(grid, comm_of(comm).rank));
  });
}

int MPI_Cart_rank(MPI_Comm comm, const int place[], int* rank) {
  return run(HERE, [&] {
    const Topology& grid = topology_of(comm, MPI_CART);
    give(rank, rank_at(grid, numbers(place, static_cast<int>(grid.sizes.size()), "the coordinates")));
    if (*rank == MPI_PROC_NULL) throw Mistake{MPI_ERR_ARG, "with coordinates outside the grid"};
  });
}

int MPI_Cart_coords(MPI_Comm comm, int rank, int room, int place[]) {
  return run(HERE, [&] { give_all(place, room, coordinates(topology_of(comm, MPI_CART), comm_of(comm).checked(rank, "rank"))); });
}

int MPI_Cart_shift(MPI_Comm comm, int dimension, int by, int* source, int* destination) {
  return run(HERE, [&] {
    const Topology& grid = topology_of(comm, MPI_CART);
    if (dimension < 0 || dimension >= std::ssize(grid.sizes))
      wrong(MPI_ERR_DIMS, "direction", dimension, "the grid has " + to_string(grid.sizes.size()) + " dimensions");
    give(source, shifted(grid, comm_of(comm).rank, dimension, -by));
    give(destination, shifted(grid, comm_of(comm).rank, dimension, by));
  });
}

int MPI_Graph_create(MPI_Comm comm, int ranks, const int index[], const int edges[], int, MPI_Comm* made) {
  return run(HERE, [&] {
    comm_of(comm);
    Topology graph{.kind = MPI_GRAPH, .sizes = numbers(index, ranks, "the index")};
    if (!std::is_sorted(index, index + ranks) || (ranks > 0 && index[0] < 0))
      throw Mistake{MPI_ERR_ARG, "with an index that falls"};
    graph.periods = numbers(edges, ranks == 0 ? 0 : index[ranks - 1], "the edges");
    for (const int end : graph.periods) {
      if (end < 0 || end >= ranks) wrong(MPI_ERR_RANK, "an edge to", end, "the graph has " + to_string(ranks) + " ranks");
    }
    const auto child = first_ranks(comm, ranks, graph);
    if (child) {
      graph.sources = graph.destinations = neighbors_in(graph, child->rank);
      child->topology = graph;
    }
    hand_out_comm(made, child);
  });
}

int MPI_Graphdims_get(MPI_Comm comm, int* ranks, int* edges) {
  return run(HERE,
             [&] { give(ranks, topology_of(comm, MPI_GRAPH).sizes.size()), give(edges, comm_of(comm).topology.periods.size()); });
}

int MPI_Graph_get(MPI_Comm comm, int index_room, int edges_room, int index[], int edges[]) {
  return run(HERE, [&] {
    give_all(index, index_room, topology_of(comm, MPI_GRAPH).sizes);
    give_all(edges, edges_room, comm_of(comm).topology.periods);
  });
}

int MPI_Graph_neighbors_count(MPI_Comm comm, int rank, int* count) {
  return run(HERE, [&] { give(count, neighbors_in(topology_of(comm, MPI_GRAPH), comm_of(comm).checked(rank, "rank")).size()); });
}

int MPI_Graph_neighbors(MPI_Comm comm, int rank, int room, int found[]) {
  return run(HERE, [&] { give_all(found, room, neighbors_in(topology_of(comm, MPI_GRAPH), comm_of(comm).checked(rank, "rank"))); });
}

int MPI_Dist_graph_create_adjacent(MPI_Comm comm, int in, const int* sources, const int* source_weights, int out,
                                   const int* destinations, const int* destination_weights, MPI_Info, int, MPI_Comm* made) {
  return run(HERE, [&] {
    Comm& parent = intracomm_of(comm);
    const Topology graph{.kind = MPI_DIST_GRAPH,
                         .sources = numbers(sources, in, "the sources"),
                         .destinations = numbers(destinations, out, "the destinations"),
                         .weighted = source_weights != MPI_UNWEIGHTED,
                         .source_weights = weights_of(source_weights, in),
                         .destination_weights = weights_of(destination_weights, out)};
    for (const int rank : graph.sources) parent.checked(rank, "source");
    for (const int rank : graph.destinations) parent.checked(rank, "destination");
    const auto child = split(parent, 0, 0);
    child->topology = graph;
    hand_out_comm(made, child);
  });
}

int MPI_Dist_graph_create(MPI_Comm comm, int count, const int* sources, const int* degrees, const int* destinations,
                          const int* weights, MPI_Info, int, MPI_Comm* made) {
  return run(HERE, [&] {
    Comm& parent = intracomm_of(comm);
    Topology graph{.kind = MPI_DIST_GRAPH, .weighted = weights != MPI_UNWEIGHTED};
    Numbers edges;  // source, destination and weight of each
    for (int i = 0, edge = 0; i < not_negative(count, "count"); ++i) {
      for (int n = not_negative(given(degrees, "the degrees")[i], "degree"); n > 0; --n, ++edge) {
        edges.insert(edges.end(), {parent.checked(given(sources, "the sources")[i], "source"),
                                   parent.checked(given(destinations, "the destinations")[edge], "destination"),
                                   graph.weighted ? given(weights, "the weights")[edge] : 1});
      }
    }
    for (const Numbers& all : share(parent, edges)) {
      for (std::size_t i = 0; i + 2 < all.size(); i += 3) {
        if (all[i] == parent.rank) graph.destinations.push_back(all[i + 1]), graph.destination_weights.push_back(all[i + 2]);
        if (all[i + 1] == parent.rank) graph.sources.push_back(all[i]), graph.source_weights.push_back(all[i + 2]);
      }
    }
    const auto child = split(parent, 0, 0);
    child->topology = graph;
    hand_out_comm(made, child);
  });
}

int MPI_Dist_graph_neighbors_count(MPI_Comm comm, int* in, int* out, int* weighted) {
  return run(HERE, [&] {
    const Topology& graph = topology_of(comm, MPI_DIST_GRAPH);
    give(in, graph.sources.size()), give(out, graph.destinations.size()), give(weighted, graph.weighted);
  });
}

int MPI_Dist_graph_neighbors(MPI_Comm comm, int in, int* sources, int* source_weights, int out, int* destinations,
                             int* destination_weights) {
  return run(HERE, [&] {
    const Topology& graph = topology_of(comm, MPI_DIST_GRAPH);
    give_all(sources, in, graph.sources);
    give_all(destinations, out, graph.destinations);
    if (graph.weighted && source_weights != MPI_UNWEIGHTED) give_all(source_weights, in, graph.source_weights);
    if (graph.weighted && destination_weights != MPI_UNWEIGHTED) give_all(destination_weights, out, graph.destination_weights);
  });
}
