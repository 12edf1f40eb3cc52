#include "sim/client/operator_orders.hpp"

namespace sim {

void enqueue(Orders& orders, const Order& order) {
  constexpr std::size_t kPendingMax = 4;
  if (order.kind == Order::Kind::rejoin) {
    orders.push_front(order);
  } else if (orders.size() < kPendingMax || order.program) {
    orders.push_back(order);
  }
}

void order_upgrade(Orders& orders, Place place) {
  orders.push_front({.kind = Order::Kind::rolling, .target = place, .program = InstalledProgram{}});
}

}  // namespace sim
